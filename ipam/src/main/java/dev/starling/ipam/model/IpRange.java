package dev.starling.ipam.model;

import dev.starling.election.ServiceIp;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** The addresses from {@code first} to {@code last}, both included and of one family. */
public record IpRange(ServiceIp first, ServiceIp last) {

  /** Checks family and order. */
  public IpRange {
    if (first.isIpv6() != last.isIpv6() || first.compareTo(last) > 0) {
      throw new IllegalArgumentException("no range: " + first + " to " + last);
    }
  }

  public AddressFamily family() {
    return AddressFamily.of(first);
  }

  public boolean contains(ServiceIp ip) {
    return first.compareTo(ip) <= 0 && ip.compareTo(last) <= 0;
  }

  /** Returns the address after {@code ip}, or null at the end of the range. */
  public @Nullable ServiceIp after(ServiceIp ip) {
    if (ip.compareTo(last) >= 0) {
      return null;
    }
    byte[] bytes = ip.address().getAddress();
    int at = bytes.length - 1;
    while (++bytes[at] == 0) {
      at--;
    }
    ServiceIp next = ServiceIp.ofBytes(bytes);
    // An IPv6 range ends where the IPv4-mapped addresses begin.
    return contains(next) ? next : null;
  }

  /** Returns the number of addresses, optionally without IPv4's that end in .0 or .255. */
  BigInteger size(boolean avoidBuggyIps) {
    BigInteger low = new BigInteger(1, first.address().getAddress());
    BigInteger end = new BigInteger(1, last.address().getAddress()).add(BigInteger.ONE);
    long buggy =
        avoidBuggyIps && !first.isIpv6()
            ? buggyBelow(end.longValue()) - buggyBelow(low.longValue())
            : 0;
    return end.subtract(low).subtract(BigInteger.valueOf(buggy));
  }

  private static long buggyBelow(long end) {
    return Math.ceilDiv(end, 256) + end / 256;
  }

  @Override
  public String toString() {
    return first + "-" + last;
  }
}
