package dev.starling.frr.state;

import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import dev.starling.frr.state.FrrState.BfdState;
import dev.starling.frr.state.FrrState.SessionState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the BFD session of a neighbor that has lost its BFD setting, while both BFD and BGP are up.
 * Routers reset BGP when BFD ends, even after AdminDown.
 */
public final class BfdRetention {
  private Routing desired = Routing.NONE;
  private Routing effective = Routing.NONE;
  private Map<PeerAddress, BfdProfile> retained = Map.of();

  /** Returns what FRR should have, as the same object while that does not change. */
  @SuppressWarnings("ReferenceEquality") // The desired state is the same object until it changes.
  public Routing apply(
      Routing next, Map<String, SessionState> sessions, Map<String, BfdState> bfd) {
    Map<PeerAddress, BfdProfile> kept = new HashMap<>();
    for (Neighbor old : effective.router().neighbors()) {
      SessionState session = sessions.get(old.address().text());
      BfdState state = bfd.get(old.address().text());
      boolean up = session != null && session.isEstablished() && state != null && state.isUp();
      if (up && old.bfd() != null && hasNoBfd(next.router(), old.address())) {
        kept.put(old.address(), old.bfd());
      }
    }
    if (next != desired || !kept.equals(retained)) {
      desired = next;
      retained = kept;
      effective = kept.isEmpty() ? next : withRetained(next);
    }
    return effective;
  }

  private static boolean hasNoBfd(Router router, PeerAddress address) {
    return router.neighbors().stream()
        .anyMatch(each -> each.address().equals(address) && each.bfd() == null);
  }

  private Routing withRetained(Routing routing) {
    Router router = routing.router();
    List<Neighbor> neighbors =
        router.neighbors().stream()
            .map(each -> each.withBfd(retained.getOrDefault(each.address(), each.bfd())))
            .toList();
    return new Routing(
        new Router(router.as(), router.id(), router.listenPort(), neighbors, router.staticBfd()),
        routing.routes(),
        routing.med(),
        routing.serving());
  }
}
