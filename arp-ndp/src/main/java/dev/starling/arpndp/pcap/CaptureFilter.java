package dev.starling.arpndp.pcap;

import dev.starling.arpndp.wire.Octets;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;

/**
 * A kernel filter for ARP and NDP frames whose target or sender is an address of interest. It saves
 * a wake-up for each unrelated broadcast. It may pass extra frames, but drops no wanted one.
 *
 * <p>Only the last 32 bits of an address are matched. More than {@link #LIMIT} addresses are
 * aggregated into prefixes; if those would be shorter than 8 bits, the whole family passes. The
 * responder checks VLAN tags, because a test here would shift all later offsets.
 *
 * @param expression in pcap-filter syntax
 */
public record CaptureFilter(String expression) {
  /** How many prefixes a filter names for each family. */
  public static final int LIMIT = 32;

  private static final String ARP = "arp";
  private static final String ICMPV6 = "icmp6 and (ip6[40]=135 or ip6[40]=136)";

  /** All ARP and neighbour discovery. */
  public static final CaptureFilter ALL = new CaptureFilter(join(List.of(ARP, ICMPV6)));

  private static final int SHORTEST_PREFIX = 8;

  /** The filter for frames that concern any of {@code addresses}: service IPs and witnesses. */
  public static CaptureFilter of(Collection<? extends InetAddress> addresses) {
    SortedSet<Integer> v4 = new TreeSet<>();
    SortedSet<Integer> v6 = new TreeSet<>();
    for (InetAddress address : addresses) {
      byte[] bytes = address.getAddress();
      (address instanceof Inet4Address ? v4 : v6).add(Octets.i32(bytes, bytes.length - 4));
    }
    List<String> branches = new ArrayList<>();
    if (!v4.isEmpty()) {
      branches.add(narrowed(ARP, v4, "arp[24:4]", "arp[14:4]"));
    }
    if (!v6.isEmpty()) {
      branches.add(narrowed(ICMPV6, v6, "ip6[60:4]", "ip6[20:4]"));
    }
    return new CaptureFilter(join(branches));
  }

  /**
   * Returns a filter that also passes every unicast reply. The targets of link probes change with
   * the peers, and a changed filter applies only a moment later.
   */
  public CaptureFilter withUnicastReplies() {
    String replies = "not ether multicast and ((arp and arp[6:2]=2) or (icmp6 and ip6[40]=136))";
    return new CaptureFilter(join(List.of(expression, replies)));
  }

  private static String join(List<String> branches) {
    // "less 0" matches no frame; libpcap has no literal for false.
    return branches.isEmpty() ? "less 0" : "(" + String.join(") or (", branches) + ")";
  }

  private static String narrowed(
      String protocol, SortedSet<Integer> suffixes, String target, String sender) {
    for (int length = Integer.SIZE; length >= SHORTEST_PREFIX; length--) {
      int mask = -1 << (Integer.SIZE - length);
      SortedSet<Integer> prefixes = new TreeSet<>();
      for (int suffix : suffixes) {
        prefixes.add(suffix & mask);
        if (prefixes.size() > LIMIT) {
          break;
        }
      }
      if (prefixes.size() <= LIMIT) {
        return protocol + " and (" + tests(prefixes, mask, List.of(target, sender)) + ")";
      }
    }
    return protocol;
  }

  private static String tests(SortedSet<Integer> prefixes, int mask, List<String> fields) {
    StringJoiner tests = new StringJoiner(" or ");
    List<String> masked = new ArrayList<>();
    for (String field : fields) {
      masked.add(mask == -1 ? field : "(" + field + " & 0x" + Integer.toHexString(mask) + ")");
    }
    for (String field : masked) {
      prefixes.forEach(prefix -> tests.add(field + "=0x" + Integer.toHexString(prefix)));
    }
    return tests.toString();
  }
}
