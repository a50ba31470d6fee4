package dev.starling.speaker.bgp;

import dev.starling.frr.model.Routing;
import dev.starling.frr.state.FrrState;
import dev.starling.speaker.core.Effect;
import dev.starling.speaker.core.bgp.BgpStatus;

/** Takes the core's routes from the loop's thread. */
public final class BgpWorker {
  private volatile Effect.SetRoutes last = new Effect.SetRoutes(Routing.NONE, BgpStatus.NONE);

  /** Replaces the desired state. Does not block. */
  public void apply(Effect.SetRoutes request) {
    last = request;
  }

  /** Returns the latest state, on any thread. */
  public BgpReport report() {
    Effect.SetRoutes request = last;
    return new BgpReport(request.status(), request.routing(), FrrState.NONE);
  }
}
