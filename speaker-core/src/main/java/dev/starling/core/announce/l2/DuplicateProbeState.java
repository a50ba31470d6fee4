package dev.starling.core.announce.l2;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/** What a {@link DuplicateAddressProbe} knows of one IP. Ordered by the next due time. */
final class DuplicateProbeState implements Comparable<DuplicateProbeState> {
  enum Phase {
    PROBING,
    ELSEWHERE,
    CLEAR
  }

  final ServiceIp ip;
  Phase phase = Phase.PROBING;
  boolean claimed;
  long election;
  int probes;
  int lateRounds;
  int silentRounds;
  long silentSinceNanos;
  @Nullable String answeredBy;
  boolean needsSecondRound;
  boolean awaited;
  long firstNanos;
  long gaps;
  long dueNanos;
  long waitNanos = DuplicateAddressProbe.WAIT_MIN_NANOS;
  long claimedNanos;
  long ignoreClaimsUntilNanos = NEVER;
  long tieWonNanos = NEVER;

  DuplicateProbeState(ServiceIp ip) {
    this.ip = ip;
  }

  boolean isClear() {
    return phase == Phase.CLEAR;
  }

  @Override
  public int compareTo(DuplicateProbeState other) {
    return dueNanos == other.dueNanos
        ? ip.compareTo(other.ip)
        : Long.signum(dueNanos - other.dueNanos);
  }
}
