package dev.starling.core.connections.balance;

import java.util.HashSet;
import java.util.Set;

/**
 * The TCP handshakes since a peer began to fail all of its own, compared with those of this node.
 * It decides whether the failures are the peer's fault, for which the peer loses its part of a
 * balanced IP's flows.
 *
 * <p>Suppose that n1 passes flows to n2, and ten handshakes there fail. A scanner, a flood or a
 * broken application would cause that too, and would fail on n1 alike. If failures alone counted,
 * anybody could take nodes out of service by leaving handshakes unfinished. So n2 is blamed only if
 * n1 completes so many more that chance explains it less than once in a million, and if the
 * failures last for 1.5 s. See {@code ClientPolicySimTest.failuresThatAreNotANodesOwnCostNoShare}.
 */
final class FailureStreak {
  private static final int SAMPLES_MAX = 256;

  /** Each failed handshake can begin a streak, so a public service has many a day. */
  private static final double CHANCE_MAX = 1e-6;

  /** A proxy's delay or a firewall's reload takes less. */
  private static final long LASTING_NANOS = 1_500_000_000L;

  private final Set<Object> failedThere = new HashSet<>();
  private final Set<Object> failedHere = new HashSet<>();
  private final Set<Object> completedHere = new HashSet<>();
  final long beganNanos;
  private long failedNanos;

  FailureStreak(long nowNanos) {
    beganNanos = nowNanos;
    failedNanos = nowNanos;
  }

  /** Equal samples count once. */
  void failedThere(Object sample, long nowNanos) {
    failedNanos = nowNanos;
    add(failedThere, sample);
  }

  void servedHere(Object sample, boolean completed) {
    add(completed ? completedHere : failedHere, sample);
  }

  private void add(Set<Object> outcome, Object sample) {
    if (!isFull()) {
      outcome.add(sample);
    }
  }

  private boolean isFull() {
    return failedThere.size() + failedHere.size() + completedHere.size() >= SAMPLES_MAX;
  }

  boolean blamesPeer() {
    return failedNanos - beganNanos >= LASTING_NANOS && chance() < CHANCE_MAX;
  }

  /** Whether it has no room for more samples, and shows no difference. */
  boolean isInconclusive() {
    return isFull() && chance() >= CHANCE_MAX;
  }

  /** Fisher's exact test: the chance that a peer like this node gets only the failures. */
  private double chance() {
    double chance = 1;
    for (int i = 1; i <= failedThere.size(); i++) {
      chance *= (double) (failedHere.size() + i) / (failedHere.size() + completedHere.size() + i);
    }
    return chance;
  }
}
