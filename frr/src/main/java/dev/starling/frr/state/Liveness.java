package dev.starling.frr.state;

import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.state.FrrState.BfdState;
import dev.starling.frr.state.FrrState.SessionState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Decides which BGP sessions work. Without zebra, bgpd itself does not hear of BFD. */
public final class Liveness {
  /**
   * The outcome of one poll.
   *
   * @param working the names of the neighbors that have this node's routes
   * @param reset the established sessions whose BFD has just failed
   */
  public record Verdict(Set<String> working, Set<PeerAddress> reset) {}

  /** For each session whose BFD has been up: its count of drops, which tells it from the next. */
  private Map<PeerAddress, Long> protectedSessions = Map.of();

  private Set<PeerAddress> lastFailed = Set.of();

  /** Takes the latest state of both daemons; that of a lost daemon is empty. */
  public Verdict judge(
      List<Neighbor> neighbors, Map<String, SessionState> sessions, Map<String, BfdState> bfd) {
    Set<String> working = new HashSet<>();
    Set<PeerAddress> failed = new HashSet<>();
    Map<PeerAddress, Long> next = new HashMap<>();
    for (Neighbor neighbor : neighbors) {
      PeerAddress address = neighbor.address();
      SessionState session = sessions.get(address.text());
      if (session == null || !session.isEstablished()) {
        continue;
      }
      BfdState state = neighbor.bfd() == null ? null : bfd.get(address.text());
      boolean wasUp = Long.valueOf(session.drops()).equals(protectedSessions.get(address));
      // A router that signals a failure closes BGP itself. FRR also signals when it reconfigures.
      boolean deliberate = state != null && (state.isShutDown() || state.isDownByPeer());
      if (state != null && !deliberate && (wasUp || state.isUp())) {
        next.put(address, session.drops());
        if (!state.isUp()) {
          failed.add(address);
          continue;
        }
      }
      working.add(neighbor.name());
    }
    protectedSessions = next;
    Set<PeerAddress> reset = new HashSet<>(failed);
    reset.removeAll(lastFailed);
    lastFailed = failed;
    return new Verdict(Set.copyOf(working), Set.copyOf(reset));
  }
}
