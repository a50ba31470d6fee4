package dev.starling.speaker.announce.bgp;

import dev.starling.frr.model.Routing;
import dev.starling.frr.state.FrrState;
import dev.starling.speaker.core.bgp.BgpStatus;

/** What the core asked of FRR last, and what FRR reported last. Immutable. */
public record BgpReport(BgpStatus status, Routing routing, FrrState frr) {
  /** A speaker without BGP and static BFD. */
  public static final BgpReport NONE = new BgpReport(BgpStatus.NONE, Routing.NONE, FrrState.NONE);
}
