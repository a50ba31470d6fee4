package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.announce.serviceroute.RouteWish;

/** The service's route in a simulated host's kernel, which expires unless the speaker renews it. */
final class MixedRoute {
  private final Cluster cluster;
  private final String host;
  private long untilNanos;

  /** Whether a running speaker has added the route, and not removed it. */
  boolean kept;

  MixedRoute(Cluster cluster, String host) {
    this.cluster = cluster;
    this.host = host;
    untilNanos = cluster.nowNanos();
  }

  void apply(Effect.SetAddresses request) {
    RouteWish wish = RouteWish.of(request);
    if (!wish.wanted().isEmpty()) {
      kept = true;
      untilNanos = cluster.nowNanos() + request.lifetimeSeconds() * 1_000_000_000L;
    } else if (kept && wish.fading().isEmpty()) {
      cluster.say(host + " removes the route");
      kept = false;
      expire();
    }
  }

  void expire() {
    untilNanos = cluster.nowNanos();
  }

  boolean exists() {
    return untilNanos - cluster.nowNanos() > 0;
  }
}
