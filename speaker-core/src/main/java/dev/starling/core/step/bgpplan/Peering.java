package dev.starling.core.step.bgpplan;

import dev.starling.frr.model.Router;
import java.util.List;

/**
 * The merged peers of this node.
 *
 * @param peers the candidate of each neighbor of {@code router}, in the same order
 * @param rejected the peers and the objects that have no effect
 */
public record Peering(Router router, List<PeerCandidate> peers, List<Rejection> rejected) {
  /** No peer. */
  public static final Peering NONE = new Peering(Router.NONE, List.of(), List.of());

  public Peering {
    peers = List.copyOf(peers);
    rejected = List.copyOf(rejected);
  }
}
