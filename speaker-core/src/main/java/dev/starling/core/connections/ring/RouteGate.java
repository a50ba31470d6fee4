package dev.starling.core.connections.ring;

import dev.starling.core.Effect;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.step.StepEffects;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds a new BGP route back until the kernel has the IP's forwarding rule.
 *
 * <p>Suppose that n1 has connections to an IP, and n2 begins to announce it too. The router at once
 * hashes some of those connections to n2. Without its rule, n2 would not pass their packets to n1,
 * but reset them. See {@code ConnectionsSimTest.aRouteWaitsForItsRule}.
 *
 * <p>Only a change that merely adds routes waits. A withdrawal or a new MED goes out at once,
 * because it may be steering clients away from a failure.
 */
public final class RouteGate {
  private Effect.@Nullable SetRoutes sent;
  private Effect.@Nullable SetRoutes delayed;

  /** Emits the routes that a step proposes, unless they must wait, or those that have waited. */
  public void release(Set<ServiceIp> drained, boolean rulesPending, StepEffects out) {
    boolean waits = rulesPending && out.stop() == null;
    Effect.SetRoutes next = out.proposedRoutes();
    if (next != null && waits && onlyAdds(next, drained)) {
      delayed = next;
    } else if (next != null) {
      sent = next;
      delayed = null;
      out.frame(next);
    } else if (!waits && delayed != null) {
      sent = delayed;
      out.first(List.of(delayed));
      delayed = null;
    }
  }

  private boolean onlyAdds(Effect.SetRoutes next, Set<ServiceIp> drained) {
    Effect.SetRoutes last = sent;
    if (last != null && last.routing().med() != next.routing().med()) {
      return false;
    }
    Set<ServiceIp> before = last == null ? Set.of() : announced(last);
    Set<ServiceIp> after = announced(next);
    return after.containsAll(before)
        && after.stream().anyMatch(ip -> !before.contains(ip) && drained.contains(ip));
  }

  private static Set<ServiceIp> announced(Effect.SetRoutes request) {
    return request.status().routes().stream()
        .filter(BgpStatus.Route::isAnnounced)
        .map(BgpStatus.Route::ip)
        .collect(Collectors.toSet());
  }
}
