package dev.starling.speaker.announce.bgp;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.frr.model.Routing;
import dev.starling.frr.state.FrrState;
import dev.starling.kube.write.frrk8s.rules.Delivery;
import org.jspecify.annotations.Nullable;

/**
 * The core's latest request to FRR, and FRR's latest state. Immutable.
 *
 * @param frrK8s the state of the backend frr-k8s; null if the speaker runs its own FRR
 */
public record BgpReport(
    BgpStatus status, Routing routing, FrrState frr, @Nullable Delivery frrK8s) {
  /** A speaker without BGP and static BFD. */
  public static final BgpReport NONE = new BgpReport(BgpStatus.NONE, Routing.NONE, FrrState.NONE);

  public BgpReport(BgpStatus status, Routing routing, FrrState frr) {
    this(status, routing, frr, null);
  }
}
