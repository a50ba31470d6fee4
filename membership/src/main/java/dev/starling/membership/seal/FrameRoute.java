package dev.starling.membership.seal;

import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * The source and destination of a frame. The tag covers them, so a captured frame can neither be
 * replayed to another speaker nor from another address. The path must therefore have no NAT.
 */
public final class FrameRoute {
  private final byte[] bytes;

  private FrameRoute(byte[] bytes) {
    this.bytes = bytes;
  }

  /** The route between two sockets with resolved addresses. */
  public static FrameRoute of(InetSocketAddress from, InetSocketAddress to) {
    return of(from.getAddress(), from.getPort(), to.getAddress(), to.getPort());
  }

  /** The route between two sockets. */
  public static FrameRoute of(InetAddress from, int fromPort, InetAddress to, int toPort) {
    byte[] source = from.getAddress();
    byte[] destination = to.getAddress();
    byte[] bytes = new byte[source.length + destination.length + 2 * Short.BYTES];
    put(bytes, 0, source, fromPort);
    put(bytes, source.length + Short.BYTES, destination, toPort);
    return new FrameRoute(bytes);
  }

  private static void put(byte[] bytes, int at, byte[] address, int port) {
    System.arraycopy(address, 0, bytes, at, address.length);
    bytes[at + address.length] = (byte) (port >> Byte.SIZE);
    bytes[at + address.length + 1] = (byte) port;
  }

  /**
   * Returns a frame's header, the cluster's name and this route: all clear data under the tag. It
   * is unambiguous, because both addresses have one family.
   */
  byte[] associatedData(byte[] frame, int offset, byte[] cluster) {
    byte[] all = new byte[FrameHeader.LENGTH + cluster.length + bytes.length];
    System.arraycopy(frame, offset, all, 0, FrameHeader.LENGTH);
    System.arraycopy(cluster, 0, all, FrameHeader.LENGTH, cluster.length);
    System.arraycopy(bytes, 0, all, FrameHeader.LENGTH + cluster.length, bytes.length);
    return all;
  }
}
