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

  /** Whether this speaker has claimed the IP. Another claim rule may delay a clear IP. */
  boolean claimed;

  /** The number of the last election that has requested the IP. */
  long election;

  /** The probes of the running round, also those that the rate limit dropped; 0 between rounds. */
  int probes;

  /** The unanswered rounds in a row that were discarded, because this speaker was late. */
  int lateRounds;

  /** The unanswered rounds in a row while one of the {@link LargeOwners} may have the IP. */
  int silentRounds;

  long silentSinceNanos;

  /** The MAC address of the host that has answered last. */
  @Nullable String answeredBy;

  /** Whether a host outside the view has served the IP, so that one silent round is too few. */
  boolean needsSecondRound;

  /** Whether another IP of the same {@code together} service waits for this one's first round. */
  boolean awaited;

  /** When the last round began. */
  long firstNanos;

  /** The listening clock's count of backlogs when the last round began. */
  long gaps;

  long dueNanos;

  /** The back-off between two rounds. */
  long waitNanos = DuplicateAddressProbe.WAIT_MIN_NANOS;

  /** When this speaker claimed the IP, by the real clock and not the listening one. */
  long claimedNanos;

  /** Until this real time a draining owner may still answer, so foreign claims do not count. */
  long ignoreClaimsUntilNanos = NEVER;

  /** When this speaker last kept the IP against another host's simultaneous claim. */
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
