package dev.starling.core.connections.ring;

import dev.starling.core.connections.requests.Neighbour;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.hosts.HostEvidence;
import dev.starling.core.step.hosts.ProbeOrder;
import dev.starling.core.step.hosts.ProbeTarget;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.core.step.time.Instants;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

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

  private static final ProbeOrder.Pace PACE = new ProbeOrder.Pace(100_000_000L, 400_000_000L);

  /** What the probes of a host on one link show. */
  private enum Verdict {
    UNKNOWN,
    ANSWERS,
    /** It has missed enough probes, but the wait is not over. */
    MISSING,
    SILENT
  }

  private static final class Probes {
    final WatchedHost host;
    Verdict verdict = Verdict.UNKNOWN;

    /** When the first of the missed probes left; never if none is missed. */
    long sinceNanos = Instants.NEVER;

    /** An echo's reply counts too, because a false silence resets live connections. */
    Probes(Neighbour at) {
      var target =
          new ProbeTarget.OnLink(
              at.link(), at.address(), /* macs= */ null, ProbeTarget.Proof.ANY_CARD_OR_ECHO);
      host = new WatchedHost(target, PACE);
    }

    /** Returns whether the verdict has changed. */
    boolean judge(long nowNanos) {
      if (host.misses() == 0 || host.hasJustReplied()) {
        sinceNanos = Instants.NEVER;
      } else if (sinceNanos == Instants.NEVER) {
        sinceNanos = nowNanos - PACE.waitNanos();
      }
      Verdict before = verdict;
      if (host.misses() < MISSES_MIN || sinceNanos == Instants.NEVER) {
        verdict = host.answers() ? Verdict.ANSWERS : Verdict.UNKNOWN;
      } else {
        verdict = nowNanos - sinceNanos >= WAIT_NANOS ? Verdict.SILENT : Verdict.MISSING;
      }
      return verdict != before;
    }
  }

  private final Map<Neighbour, Probes> watched = new LinkedHashMap<>();
  private final HostEvidence.Reader reader;
  private boolean doubted;

  public HostSilence(HostEvidence evidence) {
    reader = evidence.newReader();
  }

  void watch(Set<Neighbour> hosts, StepEffects out) {
    watched.keySet().retainAll(hosts);
    hosts.forEach(host -> watched.computeIfAbsent(host, Probes::new));
    reader.follow(watched.values().stream().map(it -> it.host).toList(), out::frame);
  }

  /** Reads the results of the last probes, and returns whether a verdict has changed. */
  public boolean probed(long nowNanos) {
    boolean changed = false;
    for (Probes probes : watched.values()) {
      changed |= probes.judge(nowNanos);
    }
    return changed;
  }

  /** Suspends the verdicts while this node's own port may explain them, and then restarts them. */
  void doubt(boolean now, long nowNanos) {
    if (doubted && !now) {
      watched.values().forEach(it -> it.host.forgive());
      var _ = probed(nowNanos);
    }
    doubted = now;
  }

  boolean anyAnswers() {
    return watched.values().stream().anyMatch(it -> it.verdict == Verdict.ANSWERS);
  }

  /**
   * Whether the probed hosts may soon take this one for dead, because none answers. It takes half
   * their wait, because a node that is cut off changes its view later than they do.
   */
  boolean areAllSilent() {
    return !watched.isEmpty()
        && watched.values().stream()
            .allMatch(it -> it.verdict == Verdict.MISSING || it.verdict == Verdict.SILENT);
  }

  boolean answers(String node) {
    return verdicts(it -> it.node().equals(node)).contains(Verdict.ANSWERS);
  }

  boolean isSilent(String node, String link) {
    return !doubted
        && verdicts(it -> it.node().equals(node) && it.link().equals(link))
            .contains(Verdict.SILENT);
  }

  /** Whether the host is probed, and answers on no link. */
  boolean isDead(String node) {
    return !doubted && verdicts(it -> it.node().equals(node)).equals(EnumSet.of(Verdict.SILENT));
  }

  private Set<Verdict> verdicts(Predicate<Neighbour> of) {
    Set<Verdict> found = EnumSet.noneOf(Verdict.class);
    watched.forEach(
        (host, probes) -> {
          if (of.test(host)) {
            found.add(probes.verdict);
          }
        });
    return found;
  }
}
