package dev.starling.netfilter.wake;

import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** Parses the kernel's netlink messages about routes, neighbours and sockets. */
final class KernelMessages {
  static final int HEADER_BYTES = 16;

  /** The fixed part of a route, and of a neighbour. */
  static final int ENTRY_BYTES = 12;

  static final int AF_INET = 2;
  static final int AF_INET6 = 10;
  private static final int NLMSG_ERROR = 2;
  private static final int NLMSG_DONE = 3;
  private static final int RTN_LOCAL = 2;
  private static final int RTA_OIF = 4;
  private static final int RTA_GATEWAY = 5;
  private static final int RTA_VIA = 18;
  private static final int NDA_LLADDR = 2;
  private static final int NUD_STALE = 0x04;
  private static final int SOCKET_ID_BYTES = 48;

  /** Takes the body of a message. */
  interface Reader {
    void read(ByteBuffer body) throws IOException;
  }

  /** A route. Its {@code gateway} may be of the other IP version, and is null on the link. */
  record Route(boolean local, int link, @Nullable ServiceIp gateway) {}

  /** A neighbour, whose hardware {@code address} is null until it is resolved. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Neighbour(byte @Nullable [] address, boolean stale) {}

  /** A TCP socket, which {@code family} and {@code id} name to the kernel. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Socket(
      ServiceIp local, int localPort, ServiceIp remote, int remotePort, byte family, byte[] id) {}

  private KernelMessages() {}

  /** Passes on each message of a datagram, and returns the kernel's error, or 0. */
  static int read(byte[] datagram, int length, Reader reader) throws IOException {
    ByteBuffer all = slice(ByteBuffer.wrap(datagram), 0, length);
    for (int at = 0; at < length; ) {
      ByteBuffer header = slice(all, at, HEADER_BYTES);
      ByteBuffer body = slice(all, at + HEADER_BYTES, header.getInt(0) - HEADER_BYTES);
      if (header.getChar(4) == NLMSG_ERROR || header.getChar(4) == NLMSG_DONE) {
        return -slice(body, 0, 4).getInt(0);
      }
      reader.read(body);
      at += aligned(header.getInt(0));
    }
    return 0;
  }

  static Route route(ByteBuffer body) throws IOException {
    boolean local = slice(body, 0, ENTRY_BYTES).get(7) == RTN_LOCAL;
    ByteBuffer link = attribute(body, RTA_OIF);
    ByteBuffer via = attribute(body, RTA_VIA);
    ByteBuffer gateway =
        via == null ? attribute(body, RTA_GATEWAY) : slice(via, 2, via.limit() - 2);
    return new Route(
        local,
        link == null ? 0 : slice(link, 0, 4).getInt(0),
        gateway == null ? null : address(gateway, 0, gateway.limit() == 4 ? 4 : 16));
  }

  static Neighbour neighbour(ByteBuffer body) throws IOException {
    boolean stale = slice(body, 0, ENTRY_BYTES).getChar(8) == NUD_STALE;
    ByteBuffer address = attribute(body, NDA_LLADDR);
    return new Neighbour(address == null ? null : bytes(address, 0, address.limit()), stale);
  }

  /** The IPv4 connection of a socket for both versions gets IPv4 addresses. */
  static Socket socket(ByteBuffer body) throws IOException {
    byte[] id = bytes(body, 4, SOCKET_ID_BYTES);
    int width = body.get(0) == AF_INET ? 4 : 16;
    ByteBuffer in = ByteBuffer.wrap(id);
    return new Socket(
        address(in, 4, width),
        in.getChar(0),
        address(in, 20, width),
        in.getChar(2),
        body.get(0),
        id);
  }

  private static @Nullable ByteBuffer attribute(ByteBuffer body, int type) throws IOException {
    for (int at = ENTRY_BYTES; at < body.limit(); ) {
      ByteBuffer header = slice(body, at, 4);
      ByteBuffer value = slice(body, at + 4, header.getChar(0) - 4);
      if (header.getChar(2) == type) {
        return value;
      }
      at += aligned(header.getChar(0));
    }
    return null;
  }

  private static ServiceIp address(ByteBuffer in, int at, int width) throws IOException {
    return ServiceIp.ofBytes(bytes(in, at, width));
  }

  private static byte[] bytes(ByteBuffer in, int at, int length) throws IOException {
    ByteBuffer part = slice(in, at, length);
    byte[] bytes = new byte[length];
    part.get(bytes);
    return bytes;
  }

  private static ByteBuffer slice(ByteBuffer in, int at, int length) throws IOException {
    if (length < 0 || length > in.limit() - at) {
      throw new IOException("malformed netlink reply");
    }
    return in.slice(at, length).order(ByteOrder.nativeOrder());
  }

  private static int aligned(int length) {
    return (length + 3) & ~3;
  }
}
