package dev.starling.netfilter.probe;

import dev.starling.arpndp.wire.Ethernet;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The headers of a TCP segment in an Ethernet frame. */
public record TcpFrame(End from, End to, int sequence, int acknowledged, int flags) {
  public static final int SYN = 0x02;
  public static final int RST = 0x04;
  public static final int ACK = 0x10;

  /** The offset of a token from the TCP header. */
  public static final int TOKEN = 20;

  /** The TTL of a segment with a token. Its copy gets no further than its sender. */
  public static final int RETURNED_TTL = 2;

  /** So low that a node neither divides the segment, nor searches for its session. */
  private static final int TTL = 8;

  static final int IPV4 = 0x0800;
  static final byte TCP = 6;
  static final int BYTES_MAX = Ethernet.HEADER + PathPacket.IPV6_BYTES + TOKEN;

  /** The sender or the receiver. */
  public record End(MacAddress mac, ServiceIp ip, int port) {}

  /** Returns the RST that ends the half-open connection of this SYN. */
  public TcpFrame reset() {
    return new TcpFrame(from, to, sequence + 1, 0, RST);
  }

  /** Whether this is the SYN-ACK for {@code syn}, from whichever MAC address. */
  public boolean answers(TcpFrame syn) {
    return flags == (SYN | ACK) && follows(syn);
  }

  /** Whether this is the RST of a kernel that has the address, and no listener at the port. */
  public boolean refuses(TcpFrame syn) {
    return flags == (RST | ACK) && follows(syn);
  }

  private boolean follows(TcpFrame syn) {
    return acknowledged == syn.sequence + 1
        && from.ip.equals(syn.to.ip)
        && to.ip.equals(syn.from.ip);
  }

  /** Returns the frame. A {@code token} other than 0 is its payload. */
  byte[] encode(long token) {
    boolean ipv6 = to.ip.isIpv6();
    int tcp = Ethernet.HEADER + (ipv6 ? PathPacket.IPV6_BYTES : PathPacket.IPV4_BYTES);
    int length = TOKEN + (token == 0 ? 0 : Long.BYTES);
    byte ttl = (byte) (token == 0 ? TTL : RETURNED_TTL);
    ByteBuffer out = ByteBuffer.allocate(tcp + length);
    out.putLong(0, to.mac.value() << 16).position(Ethernet.SOURCE);
    out.putLong(from.mac.value() << 16 | (ipv6 ? Ethernet.IPV6 : IPV4));
    if (ipv6) {
      out.putInt(6 << 28).putChar((char) length).put(TCP).put(ttl);
    } else {
      out.putInt(0x45 << 24 | (PathPacket.IPV4_BYTES + length)).putInt(0x4000); // Don't Fragment
      out.put(ttl).put(TCP).putChar((char) 0);
    }
    int addresses = out.position();
    out.put(from.ip.toBytes())
        .put(to.ip.toBytes())
        .putChar((char) from.port)
        .putChar((char) to.port);
    out.putInt(sequence)
        .putInt(acknowledged)
        .put((byte) 0x50)
        .put((byte) flags)
        .putChar((char) 1_024)
        .putInt(0);
    if (token != 0) {
      out.putLong(token);
    }
    byte[] frame = out.array();
    out.putChar(tcp + 16, PathPacket.checksum(frame, addresses, frame.length, TCP + length));
    if (!ipv6) {
      out.putChar(Ethernet.HEADER + 10, PathPacket.checksum(frame, Ethernet.HEADER, tcp, 0));
    }
    return frame;
  }

  /** Returns null for anything but TCP behind an IP header without options. */
  static @Nullable TcpFrame parse(byte[] frame, int length) {
    int ip = Ethernet.HEADER;
    if (length < ip + PathPacket.IPV4_BYTES + TOKEN) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(frame);
    boolean ipv6 = in.getChar(ip - 2) == Ethernet.IPV6;
    int tcp = ip + (ipv6 ? PathPacket.IPV6_BYTES : PathPacket.IPV4_BYTES);
    boolean isTcp =
        ipv6
            ? frame[ip + 6] == TCP
            : in.getChar(ip - 2) == IPV4 && frame[ip] == 0x45 && frame[ip + 9] == TCP;
    if (!isTcp || length < tcp + TOKEN) {
      return null;
    }
    int width = ipv6 ? 16 : 4;
    var source = ServiceIp.ofBytes(Arrays.copyOfRange(frame, tcp - 2 * width, tcp - width));
    var destination = ServiceIp.ofBytes(Arrays.copyOfRange(frame, tcp - width, tcp));
    return new TcpFrame(
        new End(MacAddress.read(frame, Ethernet.SOURCE), source, in.getChar(tcp)),
        new End(MacAddress.read(frame, 0), destination, in.getChar(tcp + 2)),
        in.getInt(tcp + 4),
        in.getInt(tcp + 8),
        frame[tcp + 13] & (SYN | RST | ACK));
  }
}
