package dev.starling.arpndp.wire;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An ICMP echo that carries two numbers from one speaker to another. The receiver's kernel returns
 * the data as it does for any ping, and the receiver's speaker knows the request by its marker.
 *
 * @param sender a random number of the socket that has sent the request
 */
public record MarkedEcho(boolean reply, long sender, long message, long stamp) {
  /** The first data of each such echo: "Starling" in ASCII. */
  public static final long MARKER = 0x53_74_61_72_6c_69_6e_67L;

  /** Where the marker is, from the start of the ICMP header. */
  public static final int MARKER_OFFSET = 8;

  private static final int SENDER = MARKER_OFFSET + Long.BYTES;
  private static final int MESSAGE = SENDER + Long.BYTES;
  private static final int STAMP = MESSAGE + Long.BYTES;
  private static final int BYTES = STAMP + Long.BYTES;
  private static final int CHECKSUM = 2;
  private static final int IPV4_HEADER_BYTES = 20;
  private static final int IPV4_CHECKSUM = 10;
  private static final int IPV4_SOURCE = 12;
  private static final byte ICMP = 1;
  private static final byte HOP_LIMIT = 64;

  /** Returns the ICMP message, without an IP header. */
  public byte[] encode(boolean ipv6) {
    ByteBuffer out = ByteBuffer.allocate(BYTES);
    out.put(type(ipv6, reply)).put((byte) 0).putShort((short) 0);
    out.putShort((short) sender).putShort((short) stamp);
    out.putLong(MARKER).putLong(sender).putLong(message).putLong(stamp);
    // The kernel computes the checksum of ICMPv6 (RFC 3542, section 3.1).
    if (!ipv6) {
      out.putShort(CHECKSUM, (short) ~EchoPacket.sum(out, 0, BYTES));
    }
    return out.array();
  }

  /** Returns a whole IPv4 packet. Linux fills in its source, its number and its checksum. */
  public byte[] ipv4Packet(InetAddress to) {
    ByteBuffer out = ByteBuffer.allocate(IPV4_HEADER_BYTES + BYTES);
    out.putInt(0x45 << 24 | out.capacity()).putInt(0).put(HOP_LIMIT).put(ICMP).putShort((short) 0);
    return out.putInt(0).put(to.getAddress()).put(encode(/* ipv6= */ false)).array();
  }

  /** Returns a whole IPv4 packet for a packet socket, in which Linux fills in nothing. */
  public byte[] ipv4Packet(InetAddress from, InetAddress to) {
    ByteBuffer out = ByteBuffer.wrap(ipv4Packet(to)).put(IPV4_SOURCE, from.getAddress());
    short checksum = (short) ~EchoPacket.sum(out, 0, IPV4_HEADER_BYTES);
    return out.putShort(IPV4_CHECKSUM, checksum).array();
  }

  /** Returns a whole IPv6 packet, in which Linux fills in nothing. */
  public byte[] ipv6Packet(InetAddress from, InetAddress to) {
    ByteBuffer out = ByteBuffer.allocate(Icmpv6.TYPE + BYTES);
    out.putInt(6 << 28).putShort((short) BYTES).put((byte) Icmpv6.PROTOCOL).put(HOP_LIMIT);
    out.put(from.getAddress()).put(to.getAddress()).put(encode(/* ipv6= */ true));
    Icmpv6.seal(out.array(), 0);
    return out.array();
  }

  /**
   * Reads the first {@code length} bytes as a raw socket gives them: an IPv4 packet begins with its
   * IP header, and an IPv6 packet does not. Returns null for anything but a marked echo.
   */
  public static @Nullable MarkedEcho decode(boolean ipv6, byte[] packet, int length) {
    if (length < BYTES) {
      return null;
    }
    int start = ipv6 ? 0 : 4 * (packet[0] & 0xf);
    if (length != start + BYTES || (!ipv6 && start < IPV4_HEADER_BYTES)) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(packet);
    boolean reply = packet[start] == type(ipv6, /* reply= */ true);
    boolean valid =
        (reply || packet[start] == type(ipv6, /* reply= */ false))
            && in.getLong(start + MARKER_OFFSET) == MARKER
            && (ipv6 || EchoPacket.sum(in, start, BYTES) == 0xffff);
    return valid
        ? new MarkedEcho(
            reply,
            in.getLong(start + SENDER),
            in.getLong(start + MESSAGE),
            in.getLong(start + STAMP))
        : null;
  }

  private static byte type(boolean ipv6, boolean reply) {
    return (byte) (reply ? EchoPacket.replyType(ipv6) : EchoPacket.requestType(ipv6));
  }
}
