package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.ipam.syntax.AddressRange;
import dev.starling.kube.model.Pools;
import java.math.BigInteger;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks an advertisement's aggregation length against the ranges of a pool.
 *
 * <p>With {@code aggregationLength: 24}, a node announces the whole /24 around a Service's IP. If
 * the pool has only a /28, that route would attract the traffic of addresses that belong to other
 * machines. So an edit with such a length is refused, and a pool that has become too small gets
 * host routes. {@code ServiceRoutesTest.anAggregateMustFitItsPoolAndOtherPoolsKeepIt} shows the
 * check.
 */
final class Aggregation {
  private Aggregation() {}

  /** Returns why the rule does not fit, or null. As in MetalLB, each range must hold one prefix. */
  static @Nullable String misfit(RouteRule rule, Pools.Pool pool) {
    Advertisement advertisement =
        Objects.requireNonNullElse(rule.advertisement(), Advertisement.PLAIN);
    for (AddressRange range : pool.ranges()) {
      boolean ipv6 = range.first().isIpv6();
      int length = ipv6 ? advertisement.lengthV6() : advertisement.lengthV4();
      if (!holdsPrefix(range, length)) {
        String field = ipv6 ? "aggregationLengthV6" : "aggregationLength";
        return "%s: no /%s fits into the range %s-%s of the pool %s"
            .formatted(field, length, range.first(), range.last(), pool.name());
      }
    }
    return null;
  }

  private static boolean holdsPrefix(AddressRange range, int length) {
    byte[] first = range.first().address().getAddress();
    int hostBits = first.length * Byte.SIZE - length;
    BigInteger hostMask = BigInteger.ONE.shiftLeft(hostBits).subtract(BigInteger.ONE);
    BigInteger endOfFirstPrefix = new BigInteger(1, first).add(hostMask).or(hostMask);
    return endOfFirstPrefix.compareTo(new BigInteger(1, range.last().address().getAddress())) <= 0;
  }
}
