package dev.starling.core.connections.ring;

import dev.starling.core.connections.requests.Neighbour;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Decides from ARP and NDP probes which hosts are dead. The group only knows whether a
 * <i>speaker</i> is there, and a host serves its connections without one.
 *
 * <p>Suppose that n1 has left the view. If only its speaker has crashed, n2 must go on passing
 * packets to it. If it has lost power, those packets vanish, together with any that n1 should pass
 * on, and its clients need a reset. The probes tell these cases apart. They also pass a firewall
 * that drops all IP packets ({@code firewall-empties-the-ring.txt}).
 *
 * <p>A wrong verdict breaks live connections. So it needs 2 s of silence, and also ten misses in a
 * row: time alone would condemn a host when this node has paused and sent no probe. See {@code
 * ConnectionsSimTest.aPortThatPassesNothingForAMomentBreaksNoConnection} and {@code
 * theClientsOfADeadHostAreWokenAfterTwoSecondsAndNoOthers}.
 */
public final class HostSilence {
  /** Outlasts a live migration or a port's failover. */
  static final long WAIT_NANOS = 2_000_000_000L;

  private static final int MISSES_MIN = 10;

  private static final class Probes {
    long sinceNanos;
    int misses;
    boolean silent;
    boolean answered;

    Probes(long nowNanos) {
      sinceNanos = nowNanos;
    }
  }

  private final Map<Neighbour, Probes> watched = new HashMap<>();
  private boolean doubted;

  void watch(Set<Neighbour> hosts, long nowNanos) {
    watched.keySet().retainAll(hosts);
    hosts.forEach(host -> watched.computeIfAbsent(host, _ -> new Probes(nowNanos)));
  }

  /** Records a round of probes, and returns whether a verdict has changed. */
  public boolean probed(Map<Neighbour, Boolean> answered, long nowNanos) {
    boolean changed = false;
    boolean anyAnswered = anyAnswers();
    boolean allSilent = areAllSilent();
    for (var each : answered.entrySet()) {
      Probes probes = watched.get(each.getKey());
      if (probes != null) {
        probes.sinceNanos = probes.misses == 0 ? nowNanos : probes.sinceNanos;
        probes.misses = each.getValue() ? 0 : Math.min(probes.misses + 1, MISSES_MIN);
        boolean silent = probes.misses == MISSES_MIN && nowNanos - probes.sinceNanos >= WAIT_NANOS;
        changed |= silent != probes.silent;
        probes.silent = silent;
        probes.answered = each.getValue();
      }
    }
    return changed || anyAnswered != anyAnswers() || allSilent != areAllSilent();
  }

  /** Suspends the verdicts while this node's own port may explain them, and then restarts them. */
  void doubt(boolean now) {
    if (doubted && !now) {
      for (Probes probes : watched.values()) {
        probes.misses = 0;
        probes.silent = false;
      }
    }
    doubted = now;
  }

  boolean anyAnswers() {
    return watched.values().stream().anyMatch(it -> it.answered);
  }

  /**
   * Whether the probed hosts may soon take this one for dead, because none answers. It takes half
   * their wait, because a node that is cut off changes its view later than they do.
   */
  boolean areAllSilent() {
    return !watched.isEmpty() && watched.values().stream().allMatch(it -> it.misses == MISSES_MIN);
  }

  boolean answers(String node) {
    return watched.entrySet().stream()
        .anyMatch(it -> it.getValue().answered && it.getKey().node().equals(node));
  }

  boolean isSilent(String node, String link) {
    return !doubted
        && watched.entrySet().stream()
            .anyMatch(
                it ->
                    it.getValue().silent
                        && it.getKey().node().equals(node)
                        && it.getKey().link().equals(link));
  }

  /** Whether the host is probed, and answers on no link. */
  boolean isDead(String node) {
    return !doubted
        && watched.entrySet().stream()
            .filter(it -> it.getKey().node().equals(node))
            .map(it -> it.getValue().silent)
            .reduce(Boolean::logicalAnd)
            .orElse(false);
  }
}
