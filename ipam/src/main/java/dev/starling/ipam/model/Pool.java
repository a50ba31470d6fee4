package dev.starling.ipam.model;

import dev.starling.election.ServiceIp;
import java.math.BigInteger;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An address pool, from an IPAddressPool or from the settings.
 *
 * @param uid of the IPAddressPool; empty for a pool of the settings
 * @param ranges those that could be read, as listed
 * @param scope {@code serviceAllocation}; null without it
 * @param fault what is wrong with the pool, as a clause such as {@code "10.0.0/8" is no range};
 *     empty if nothing is
 */
public record Pool(
    String name,
    String uid,
    List<IpRange> ranges,
    boolean autoAssign,
    boolean avoidBuggyIps,
    @Nullable Scope scope,
    String fault) {

  /** MetalLB reports a range of this many host bits or more as 2^63-1 addresses. */
  private static final int COUNTLESS_BITS = 62;

  /**
   * The Services that may use a pool.
   *
   * @param priority the lowest positive number goes first; 0 goes last
   */
  public record Scope(
      int priority,
      Set<String> namespaces,
      List<Selector> namespaceSelectors,
      List<Selector> serviceSelectors) {}

  public boolean contains(ServiceIp ip) {
    return !avoids(ip) && ranges.stream().anyMatch(range -> range.contains(ip));
  }

  /** Returns whether {@code avoidBuggyIPs} excludes {@code ip}. */
  public boolean avoids(ServiceIp ip) {
    if (!avoidBuggyIps || ip.isIpv6()) {
      return false;
    }
    byte last = ip.address().getAddress()[3];
    return last == 0 || last == -1;
  }

  /** Returns the number of addresses of a family, at most {@link Long#MAX_VALUE}. */
  public long size(AddressFamily family) {
    BigInteger size =
        ranges.stream()
            .filter(range -> range.family() == family)
            .map(range -> range.size(avoidBuggyIps))
            .reduce(BigInteger.ZERO, BigInteger::add);
    return size.bitLength() > COUNTLESS_BITS ? Long.MAX_VALUE : size.longValue();
  }
}
