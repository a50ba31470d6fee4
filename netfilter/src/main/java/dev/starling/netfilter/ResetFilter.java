package dev.starling.netfilter;

import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.List;

/** Writes the classic BPF program of a {@link ResetGuard}. */
final class ResetFilter {
  /** A program has at most 4,096 instructions. */
  static final int IPS_MAX = 400;

  private static final int LOAD_WORD = 0x20;
  private static final int LOAD_HALF = 0x28;
  private static final int LOAD_BYTE = 0x30;
  private static final int JUMP_IF_EQUAL = 0x15;
  private static final int RETURN = 0x06;
  private static final int NETWORK_HEADER = -0x10_0000;
  private static final int NEXT_FILTER = -1;
  private static final int DROP = 2;
  private static final int TCP_BYTES = 20;

  /** The fourth word of the TCP header: no options, only the flag RST, and the window 0. */
  private static final int BARE_RESET = 0x5004_0000;

  private final ByteBuffer out = NetlinkRequestWriter.struct(4_096 * Long.BYTES);

  private ResetFilter() {}

  static byte[] of(Family family, List<ServiceIp> ips) {
    var filter = new ResetFilter();
    boolean ipv6 = family == Family.IPV6;
    int tcp = family.destination + family.addressBytes;
    filter.require(LOAD_HALF, ipv6 ? 4 : 2, ipv6 ? TCP_BYTES : tcp + TCP_BYTES);
    filter.require(LOAD_BYTE, family.protocol, Rule.TCP);
    filter.require(LOAD_WORD, tcp + 12, BARE_RESET);
    ips.stream().limit(IPS_MAX).forEach(ip -> filter.dropFrom(family, ip));
    filter.add(RETURN, 0, 0, NEXT_FILTER);
    byte[] program = new byte[filter.out.position()];
    filter.out.get(0, program);
    return program;
  }

  private void require(int load, int offset, int value) {
    add(load, 0, 0, NETWORK_HEADER + offset);
    add(JUMP_IF_EQUAL, 1, 0, value);
    add(RETURN, 0, 0, NEXT_FILTER);
  }

  private void dropFrom(Family family, ServiceIp ip) {
    for (ByteBuffer rest = ByteBuffer.wrap(ip.toBytes()); rest.hasRemaining(); ) {
      add(LOAD_WORD, 0, 0, NETWORK_HEADER + family.source + rest.position());
      int word = rest.getInt();
      add(JUMP_IF_EQUAL, 0, 2 * (rest.remaining() / Integer.BYTES) + 1, word);
    }
    add(RETURN, 0, 0, DROP);
  }

  private void add(int code, int ifTrue, int ifFalse, int value) {
    out.putShort((short) code).put((byte) ifTrue).put((byte) ifFalse).putInt(value);
  }
}
