package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.PeerCandidate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Keeps this node's BGP sessions while their Secret or the Node's annotations are unusable.
 *
 * <p>Suppose that an operator mistypes the AS number in n1's annotation. The peer would vanish from
 * the plan, its session would end, and the router would drop all routes through n1. Acceptance
 * cannot refuse that edit, because it sees neither annotations nor Secrets, which differ between
 * nodes. So the last valid version of each peer stays in force, and the fault is reported. {@code
 * NodePeersTest.aBadEditKeepsThePeerUntilItsKeysAreRemoved} shows that.
 */
final class LastPeers {
  private Map<String, List<PeerCandidate>> before = Map.of();
  private Map<String, List<PeerCandidate>> now = new HashMap<>();

  /** Starts the next plan, and forgets the keys that the last one did not ask for. */
  void advance() {
    before = now;
    now = new HashMap<>();
  }

  /** Returns the result of {@code attempt}, or the last valid one if that fails. */
  List<PeerCandidate> get(
      String key, Supplier<List<PeerCandidate>> attempt, String what, Rejections rejections) {
    List<PeerCandidate> peers = before.getOrDefault(key, List.of());
    try {
      peers = attempt.get();
    } catch (PendingSecretException _) {
      // The Secret's watch will cause another plan.
    } catch (InvalidObjectException e) {
      String kept = peers.isEmpty() ? "" : "; its last valid version stays in force";
      rejections.fault(what, e.reason(), e.detail() + kept);
    }
    now.put(key, peers);
    return peers;
  }
}
