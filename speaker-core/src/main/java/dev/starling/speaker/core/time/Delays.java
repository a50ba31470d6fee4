package dev.starling.speaker.core.time;

/** Durations that several parts must agree on. */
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

  private Delays() {}
}
