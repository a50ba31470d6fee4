package dev.starling.kube.assign;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.IpRange;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Recognises a refusal by the admission policy that confines the speakers to the allowed IP ranges,
 * and explains it.
 *
 * <p>The policy reads its ranges from a ClusterRole, and not from the pools. So after an operator
 * has added a pool, the API server refuses each of its IPs, and the Services stay pending. The
 * server's own message names only the policy. This class replaces it with the command that allows
 * the pool, which {@code AddressPolicyTest} checks.
 *
 * @param prefix the common start of the names of the policy and its ClusterRole, which the chart
 *     may change
 */
record AddressPolicy(String prefix) {
  private static final Pattern NAME =
      Pattern.compile("ValidatingAdmissionPolicy '([^']+-speaker)-addresses'");

  /** The part of an annotation's key behind the slash has at most 63 characters. */
  private static final int POOL_NAME_MAX = 53;

  /** Returns the policy if the API server's refusal names it. */
  static @Nullable AddressPolicy in(String refusal) {
    Matcher name = NAME.matcher(refusal);
    return name.find() ? new AddressPolicy(name.group(1)) : null;
  }

  /**
   * Explains the refusal of {@code ips}, with a command that allows their pool. Each pool gets its
   * own annotation, so the command leaves the other allowed ranges alone.
   */
  String explain(List<ServiceIp> ips, String pool, List<IpRange> ranges) {
    String key = pool.substring(0, Math.min(pool.length(), POOL_NAME_MAX));
    return ("the admission policy does not allow %s of the pool %s. To allow the pool, run"
            + " `kubectl annotate --overwrite clusterrole %s-assign starling.dev/addresses.%s=%s`")
        .formatted(
            ips.stream().map(ServiceIp::text).collect(Collectors.joining(" and ")),
            pool,
            prefix,
            key.replaceAll("[^A-Za-z0-9]", "-").replaceFirst("-$", "0"),
            ranges.stream()
                .map(range -> range.first().text() + "-" + range.last().text())
                .collect(Collectors.joining(",")));
  }
}
