package dev.starling.status.why;

import dev.starling.status.node.NodeStatus.Damping;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Puts the delays of {@code failbackDamping} into words. */
final class DampingReasons {
  private static final Set<String> TEMPORARY =
      Set.of(
          "",
          "SETTLING",
          "NO_USABLE_LINK",
          "SUBNET_LOST",
          "UNHEALTHY",
          "CHECK_FAILED",
          "PROBE_FAILED");

  private DampingReasons() {}

  /** Returns the delay that ends last for each node. A node's own answer is the most exact. */
  static SortedMap<String, Damping> longestByNode(Map<String, IpFacts> facts) {
    SortedMap<String, Damping> byNode = new TreeMap<>();
    facts.forEach(
        (teller, told) ->
            told.damping().stream()
                .filter(it -> it.node().equals(teller) || !facts.containsKey(it.node()))
                .forEach(it -> byNode.merge(it.node(), it, (a, b) -> left(a) < left(b) ? b : a)));
    return byNode;
  }

  private static long left(Damping delay) {
    return Objects.requireNonNullElse(delay.remainingMillis(), delay.delayMillis());
  }

  /** Whether a node with this exclusion would not get the IP after its delay either. */
  static boolean isMoot(String exclusion) {
    return !TEMPORARY.contains(exclusion);
  }

  /** Explains why a node that would otherwise own the IP is passed over. */
  static Reason of(Damping delay) {
    return new Reason(
        clause(delay),
        "Find the cause of the failures in its log. To end the delay, drain and undrain it.");
  }

  /** Names the delay of a node that ranks behind the owner for another reason too. */
  static String sentence(Damping delay) {
    return delay.node() + " takes no IP from a working owner yet: " + clause(delay) + ".";
  }

  private static String clause(Damping delay) {
    Long left = delay.remainingMillis();
    return "%s failed %s times, so failbackDamping delays the failback by %s%s"
        .formatted(
            delay.service().isEmpty() ? "the node has" : "a health check has",
            delay.failures(),
            length(delay.delayMillis()),
            left == null ? " after the recovery" : Prose.aside(length(left) + " left"));
  }

  private static String length(long millis) {
    return Math.ceilDiv(millis, 1_000) + " s";
  }
}
