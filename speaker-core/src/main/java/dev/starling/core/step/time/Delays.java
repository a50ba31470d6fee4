package dev.starling.core.step.time;

/** Durations that several parts must agree on, and those that follow from them. */
public final class Delays {
  /** How long files may differ without a report: an edit reaches each host at another time. */
  public static final long FILES_DIFFER_NANOS = 10_000_000_000L;

  /**
   * How long an owner waits for a released IP to come back. It releases its IPs for a moment when
   * its only peer dies, and when it merges with a node that returns; that must demote no database.
   */
  public static final long RECLAIM_NANOS = 1_000_000_000L;

  /** How long a host's own address may be away, as when a network manager applies it again. */
  public static final long ADDRESS_GRACE_NANOS = 1_000_000_000L;

  /** A kernel whose neighbour entry has failed asks this often (RFC 4861, RETRANS_TIMER). */
  private static final long NEIGHBOUR_RETRY_NANOS = 1_000_000_000L;

  /** A client whose request was lost in a shorter lapse of the lease is still asking afterwards. */
  public static final long SHORT_LAPSE_NANOS = NEIGHBOUR_RETRY_NANOS;

  /** The first wait for acknowledgements before a description is repeated. */
  public static final long REPEAT_NANOS = 250_000_000L;

  /**
   * The longest wait for acknowledgements before a gain takes effect. A kernel may queue the
   * description until its next retry.
   */
  public static final long GAIN_NANOS = NEIGHBOUR_RETRY_NANOS + REPEAT_NANOS;

  /** The longest that a late owner defers a description, well before its sender stops waiting. */
  public static final long DEFER_NANOS = GAIN_NANOS / 5;

  /** The longest wait for the successors' acknowledgements before a drain takes effect. */
  public static final long DRAIN_NANOS = 1_000_000_000L;

  /** The head start of an owner whose host answers: time to probe for its IPs and reclaim them. */
  public static final long RESUME_NANOS = 500_000_000L;

  /** The head start of all absent nodes after this one reconnects: a retry, and time to resume. */
  public static final long RECONNECT_NANOS = NEIGHBOUR_RETRY_NANOS + RESUME_NANOS;

  /** The time that a running speaker outside the view gets to merge, or to settle again. */
  public static final long REJOIN_NANOS = 2_000_000_000L;

  /** How much later than this speaker a prompt peer may act on the same news. */
  public static final long SKEW_NANOS = 500_000_000L;

  /** A node that is back stays a tail until every member has it in the ring. */
  public static final long RETURNED_NANOS = 2 * SKEW_NANOS;

  /** The peers' rules have a node as their tail for at most this time after its return. */
  public static final long TAIL_NANOS = RETURNED_NANOS + SKEW_NANOS / 2;

  /** A stopped host must keep its rules this long after its speaker has left the group. */
  public static final long AFTER_STOP_NANOS = 5 * SKEW_NANOS / 2;

  /** The gap between two probes of a host or an IP. */
  public static final long PROBE_GAP_NANOS = 10_000_000L;

  private Delays() {}

  /** A member that is slow to settle keeps its IPs as long as a stalled one does. */
  public static long resettleNanos(long stallGraceNanos) {
    return Math.max(REJOIN_NANOS, stallGraceNanos);
  }
}
