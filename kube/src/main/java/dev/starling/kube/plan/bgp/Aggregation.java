package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.ipam.syntax.AddressRange;
import dev.starling.kube.model.Pools;
import java.math.BigInteger;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks an aggregation length against the ranges of a pool. */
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
