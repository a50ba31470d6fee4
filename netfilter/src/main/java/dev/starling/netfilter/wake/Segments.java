package dev.starling.netfilter.wake;

import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * TCP segments without data, from the IP header on. A <i>flow</i> is the client's address, the
 * client's port and the service's port, in network order.
 */
public final class Segments {
  static final int SYN = 0x02;
  static final int RST = 0x04;
  static final int ACK = 0x10;
  static final int TCP = 6;
  private static final int TCP_BYTES = 20;
  private static final byte HOP_LIMIT = 64;

  /** A client's SYN, its RST, or else its ACK. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Received(ServiceIp ip, byte[] flow, boolean syn, boolean rst, int acknowledged) {}

  private Segments() {}

  public static byte[] flow(ServiceIp client, int clientPort, int servicePort) {
    byte[] address = client.address().getAddress();
    return ByteBuffer.allocate(address.length + 4)
        .put(address)
        .putChar((char) clientPort)
        .putChar((char) servicePort)
        .array();
  }

  static ServiceIp client(byte[] flow) {
    return ServiceIp.ofBytes(Arrays.copyOf(flow, flow.length - 4));
  }

  static int clientPort(byte[] flow) {
    return ByteBuffer.wrap(flow).getChar(flow.length - 4);
  }

  /** Returns a segment to the client. */
  static byte[] toClient(ServiceIp ip, byte[] flow, int flags, int sequence) {
    int length = flow.length - 4;
    ByteBuffer out = ByteBuffer.allocate((ip.isIpv6() ? 40 : 20) + TCP_BYTES);
    if (ip.isIpv6()) {
      out.putInt(6 << 28).putChar((char) TCP_BYTES).put((byte) TCP).put(HOP_LIMIT);
    } else {
      out.putInt(0x45 << 24 | out.capacity()).putInt(0x4000); // Don't Fragment
      out.put(HOP_LIMIT).put((byte) TCP).putChar((char) 0);
    }
    int addresses = out.position();
    out.put(ip.address().getAddress()).put(flow, 0, length);
    out.put(flow, length + 2, 2).put(flow, length, 2).putInt(sequence).putInt(0);
    out.put((byte) 0x50).put((byte) flags).putChar((char) 1_024);
    if (!ip.isIpv6()) {
      out.putChar(10, checksum(out, 0, 20, 0));
    }
    return out.putChar(checksum(out, addresses, out.position(), TCP + TCP_BYTES)).array();
  }

  private static char checksum(ByteBuffer packet, int from, int to, int start) {
    int sum = start;
    for (int at = from; at < to; at += 2) {
      sum += packet.getChar(at);
    }
    return (char) Math.floorMod(-sum, 0xffff);
  }

  /** Returns null for anything but the start of a TCP segment that is a SYN, a RST or an ACK. */
  static @Nullable Received parse(byte[] packet, int length) {
    if (length < 20 + TCP_BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(packet);
    boolean ipv6 = packet[0] >> 4 == 6;
    int tcp = ipv6 ? 40 : (packet[0] & 0xf) * 4;
    boolean isTcp =
        ipv6
            ? packet[6] == TCP
            : packet[0] >> 4 == 4 && packet[9] == TCP && (in.getChar(6) & 0x1fff) == 0;
    if (!isTcp || tcp < 20 || length < tcp + TCP_BYTES) {
      return null;
    }
    int flags = packet[tcp + 13] & (SYN | RST | ACK);
    int source = ipv6 ? 8 : 12;
    int width = ipv6 ? 16 : 4;
    var ip = ServiceIp.ofBytes(Arrays.copyOfRange(packet, source + width, source + 2 * width));
    if ((flags != SYN && flags != RST && flags != ACK) || ip.isIpv6() != ipv6) {
      return null;
    }
    var flow = ByteBuffer.allocate(width + 4).put(packet, source, width).put(packet, tcp, 4);
    return new Received(ip, flow.array(), flags == SYN, flags == RST, in.getInt(tcp + 8));
  }
}
