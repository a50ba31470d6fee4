package dev.starling.speaker.core.connections;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Effect;
import dev.starling.speaker.core.bgp.BgpStatus;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Holds a new route back until the kernel has its forwarding rule. No withdrawal waits. */
final class RouteGate {
  private Effect.@Nullable SetRoutes sent;
  private Effect.@Nullable SetRoutes delayed;

  /** Returns the effects without a request that must wait, and with one that has waited. */
  List<Effect> filter(List<Effect> effects, Set<ServiceIp> drained, boolean rulesPending) {
    boolean waits =
        rulesPending
            && effects.stream()
                .noneMatch(it -> it instanceof Effect.Leave || it instanceof Effect.Restart);
    for (Effect effect : effects) {
      if (effect instanceof Effect.SetRoutes next) {
        if (waits && onlyAdds(next, drained)) {
          delayed = next;
          return effects.stream().filter(it -> !(it instanceof Effect.SetRoutes)).toList();
        }
        sent = next;
        delayed = null;
      }
    }
    Effect.SetRoutes due = delayed;
    if (waits || due == null) {
      return effects;
    }
    sent = due;
    delayed = null;
    return Stream.concat(Stream.of(due), effects.stream()).toList();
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
