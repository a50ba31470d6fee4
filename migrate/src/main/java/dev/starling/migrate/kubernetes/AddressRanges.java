package dev.starling.migrate.kubernetes;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.syntax.AddressRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Arithmetic on address ranges. */
final class AddressRanges {
  private AddressRanges() {}

  static AddressRange of(ServiceIp ip) {
    return new AddressRange(ip, ip);
  }

  static boolean contain(List<AddressRange> ranges, ServiceIp ip) {
    return ranges.stream().anyMatch(range -> range.contains(ip));
  }

  /** Drops the first and the last address of a range with more than two. */
  static AddressRange inner(AddressRange range) {
    List<AddressRange> rest = minus(List.of(range), List.of(of(range.first()), of(range.last())));
    return rest.isEmpty() ? range : rest.getFirst();
  }

  static List<AddressRange> minus(List<AddressRange> ranges, Collection<AddressRange> holes) {
    List<AddressRange> left = ranges;
    for (AddressRange hole : holes) {
      List<AddressRange> next = new ArrayList<>();
      for (AddressRange range : left) {
        if (!range.contains(hole.first()) && !hole.contains(range.first())) {
          next.add(range);
          continue;
        }
        if (range.first().compareTo(hole.first()) < 0) {
          add(next, range.first(), step(hole.first(), -1));
        }
        if (hole.last().compareTo(range.last()) < 0) {
          add(next, step(hole.last(), 1), range.last());
        }
      }
      left = next;
    }
    return left;
  }

  /** A step into the IPv4-mapped addresses changes the family. */
  private static void add(List<AddressRange> ranges, ServiceIp first, ServiceIp last) {
    if (first.isIpv6() == last.isIpv6()) {
      ranges.add(new AddressRange(first, last));
    }
  }

  private static ServiceIp step(ServiceIp ip, int by) {
    byte[] bytes = ip.address().getAddress();
    int carry = by;
    for (int at = bytes.length - 1; at >= 0; at--) {
      int sum = Byte.toUnsignedInt(bytes[at]) + carry;
      bytes[at] = (byte) sum;
      carry = sum >> 8;
    }
    return ServiceIp.ofBytes(bytes);
  }

  static List<String> texts(List<AddressRange> ranges) {
    return ranges.stream()
        .map(
            it ->
                it.first().equals(it.last())
                    ? it.first().text()
                    : it.first().text() + "-" + it.last().text())
        .toList();
  }
}
