package dev.starling.netfilter.wake;

import dev.starling.arpndp.link.RawSocket;
import dev.starling.election.ServiceIp;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** The classic BPF program that admits only the headers of SYNs, RSTs and ACKs without data. */
final class ReplyFilter {
  /** A jump spans at most 255 instructions. Longer lists are not compared. */
  static final int VALUES_MAX = 250;

  static final int HEADER_BYTES_MAX = 80;
  private static final int PROTOCOL = -0x1000;
  private static final int PACKET_TYPE = PROTOCOL + 4;

  /** Leaves the TCP header's offset in X, the destination in M[0], and TCP's length in M[1]. */
  private static final int[][] IP = {
    {0x20, 0, 0, PACKET_TYPE},
    {0x15, 0, 18, 0}, // for this host, or drop
    {0x20, 0, 0, PROTOCOL},
    {0x15, 0, 8, 0x0800},
    {0xb1, 0, 0, 0}, // IPv4: X = header length
    {0x20, 0, 0, 16}, // destination
    {0x02, 0, 0, 0},
    {0x28, 0, 0, 2}, // total length
    {0x1c, 0, 0, 0}, // minus X
    {0x02, 0, 0, 1},
    {0x30, 0, 0, 9}, // protocol
    {0x05, 0, 0, 7},
    {0x15, 0, 7, 0x86dd},
    {0x01, 0, 0, 40}, // IPv6: X = header length
    {0x20, 0, 0, 36}, // the destination's last four bytes
    {0x02, 0, 0, 0},
    {0x28, 0, 0, 4}, // payload length
    {0x02, 0, 0, 1},
    {0x30, 0, 0, 6}, // next header
    {0x15, 1, 0, Segments.TCP},
    {0x06, 0, 0, 0} // drop
  };

  private static final int[][] TCP = {
    {0x50, 0, 0, 13}, // flags
    {0x54, 0, 0, Segments.SYN | Segments.RST | Segments.ACK},
    {0x15, 7, 0, Segments.RST},
    {0x15, 6, 0, Segments.SYN},
    {0x15, 0, 6, Segments.ACK},
    {0x50, 0, 0, 12}, // header length
    {0x54, 0, 0, 0xf0},
    {0x74, 0, 0, 2},
    {0x61, 0, 0, 1}, // X = M[1]
    {0x1d, 0, 1, 0}, // no data, or drop
    {0x06, 0, 0, HEADER_BYTES_MAX},
    {0x06, 0, 0, 0}
  };

  private ReplyFilter() {}

  static byte[] of(Set<ServiceIp> ips, IntStream clientPorts) {
    // The kernel's check cannot tell that only a drop skips the stores.
    List<int[]> lines =
        new ArrayList<>(List.of(new int[] {0x02, 0, 0, 0}, new int[] {0x02, 0, 0, 1}));
    lines.addAll(List.of(IP));
    lines.add(new int[] {0x60, 0, 0, 0}); // M[0]
    requireAny(
        ips.stream().mapToInt(ip -> new BigInteger(ip.address().getAddress()).intValue()), lines);
    lines.add(new int[] {0x48, 0, 0, 0}); // source port
    requireAny(clientPorts, lines);
    lines.addAll(List.of(TCP));
    return RawSocket.program(lines.toArray(int[][]::new));
  }

  private static void requireAny(IntStream allowed, List<int[]> lines) {
    int[] values = allowed.distinct().limit(VALUES_MAX + 1).toArray();
    if (values.length <= VALUES_MAX) {
      for (int i = 0; i < values.length; i++) {
        lines.add(new int[] {0x15, values.length - i, 0, values[i]});
      }
      lines.add(new int[] {0x06, 0, 0, 0});
    }
  }
}
