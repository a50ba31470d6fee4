package dev.starling.core.cluster.nodes;

import dev.starling.core.step.StepEffects;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.core.step.time.Instants;

/**
 * Tells, on one link, the death of a restarting host from an outage of the node that probes it.
 *
 * <p>While n1's speaker restarts, n2 answers in n1's name and probes n1's kernel. If n1 misses the
 * probes, n2 takes its IPs over. But suppose that n2's own port, or the switch, pauses for a
 * moment. The probes go unanswered too, and n2 would end the restart grace and replace a healthy
 * owner. So after a miss n2 also probes the <i>witness</i>, usually the router. n1 counts as dead
 * only if the witness has answered meanwhile; otherwise the count begins again. On a link without
 * an answering witness the missed probes alone decide. See {@code DeadHostCheckTest}.
 */
final class DeadHostCheck {
  /** The misses that must follow the witness's reply. One may be a lost frame. */
  private static final int MISSES = 2;

  /** A witness that has just fallen silent still counts: the proxy may be cut off unawares. */
  private static final long WITNESS_NANOS = 1_000_000_000L;

  private long witnessedUntilNanos = Instants.NEVER;
  private long askedNanos = Instants.NEVER;
  private boolean hostIsDead;

  /** Whether the witness counted in the last call, and so has done so until this one. */
  private boolean witnessCounted;

  /** The probes that were sent before the witness answered. An outage may have ended just then. */
  private long doubtful;

  /** Whether the witness has been probed, because the host has missed probes. */
  boolean isRunning() {
    return askedNanos != Instants.NEVER;
  }

  /**
   * Judges the host, and probes the witness when that is due.
   *
   * @param cutOff whether this speaker reaches no neighbour at all
   */
  void review(
      String link,
      WatchedHost host,
      KernelProbes.Witnesses witnesses,
      boolean cutOff,
      int limit,
      long nowNanos,
      StepEffects out) {
    boolean counts = cutOff || witnesses.answerOn().test(link);
    if (counts || witnessCounted) {
      witnessedUntilNanos = nowNanos + WITNESS_NANOS;
    }
    witnessCounted = counts;
    boolean witnessed =
        witnessedUntilNanos != Instants.NEVER && !Instants.hasCome(witnessedUntilNanos, nowNanos);
    if (host.misses() == 0) {
      askedNanos = Instants.NEVER;
    } else if (!isRunning() && witnessed && !witnesses.links().witnesses(link).isEmpty()) {
      askedNanos = nowNanos;
      witnesses.links().ask(link, out);
    }
    boolean answered = isRunning() && witnesses.links().hasReplySince(link, askedNanos);
    doubtful = answered ? doubtful : host.misses() + 1;
    if (host.misses() < (answered ? Math.max(limit, doubtful + MISSES) : limit)) {
      hostIsDead = false;
      return;
    }
    hostIsDead = answered || !witnessed;
    if (!hostIsDead) {
      host.forgive();
    }
  }

  /** Returns the verdict of the last {@link #review}. */
  boolean isHostDead() {
    return hostIsDead;
  }
}
