package dev.starling.status.why;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Recognises a health check that fails on every node, and so is no single node's fault. */
final class SharedCheck {
  private SharedCheck() {}

  /** Returns the reason if one check fails on all of several nodes that serve the IP, or null. */
  static @Nullable Reason failure(Map<String, IpFacts> facts) {
    List<String> checks =
        facts.values().stream()
            .filter(SharedCheck::isListed)
            .map(it -> Objects.requireNonNullElse(it.check(), ""))
            .toList();
    if (checks.size() < 2
        || checks.contains("")
        || checks.stream().map(SharedCheck::withoutError).distinct().count() > 1) {
      return null;
    }
    return new Reason(
        "a health check fails everywhere" + Prose.aside(checks.getFirst()),
        "Look for a cause that the nodes share, such as a server that they all need, or a mistake"
            + " in the check.");
  }

  private static boolean isListed(IpFacts facts) {
    IpFacts.Election election = facts.election();
    IpFacts.Route route = facts.route();
    return (election == null || !"NODE_NOT_LISTED".equals(election.reason()))
        && (route == null || !route.withheld().equals("nodeNotListed"));
  }

  /** The error may name the node's own address. */
  private static String withoutError(String check) {
    return check.split(": ", 2)[0];
  }
}
