package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Facts.StandbyCheck;
import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import dev.starling.core.absence.primary.protocol.State.Watch;

/**
 * Whether a standby may have fallen behind its primary. This is the rule Fitness, and a part of the
 * {@link State}.
 *
 * <p>The standby n2 shows that it copies by its standby check. Without such a check, the most that
 * is known is that its application is healthy, and that its host is in touch.
 *
 * <p>That sign also fails when the primary n1 dies, and often before n1's own checks do. If the
 * failure counted at once, there would never be a failover. So it counts only if n1 is still heard
 * to be healthy after that time, or if n2 could not have heard it.
 *
 * @param failingNanos how long the sign has failed
 */
public record Lag(long failingNanos, Verdict verdict) {
  static final Lag AT_START = new Lag(/* failingNanos= */ 0, Verdict.UNKNOWN);
  static final Lag NONE = new Lag(/* failingNanos= */ 0, Verdict.CURRENT);

  /** A failure counts no sooner, so that the primary's death is known by then. */
  private static final long LIMIT_MIN_NANOS = 3_000_000_000L;

  /** What the sign has shown. */
  public enum Verdict {
    /** The speaker has just started, and cannot know what the application has missed before. */
    UNKNOWN,
    CURRENT,
    BEHIND
  }

  /** Returns the lag after a step. */
  Lag after(Facts facts, Memory memory, Watch watch) {
    Facts.Application application = facts.application();
    boolean checks = application.standbyCheck() != StandbyCheck.NONE;
    if (!checks && verdict == Verdict.UNKNOWN) {
      // Only a planned restart is short enough to rule out a long absence of the application.
      return facts.self().restarted() ? NONE : new Lag(/* failingNanos= */ 0, Verdict.BEHIND);
    }
    long limitNanos =
        Math.max(Math.max(LIMIT_MIN_NANOS, facts.time().delayNanos()), application.lagNanos());
    boolean unobserved =
        watch == Watch.LOST
            || facts.peers().stream().anyMatch(it -> isSpared(it, facts, memory, limitNanos / 2));
    boolean copies =
        checks
            ? application.standbyCheck() == StandbyCheck.PASSING
            : application.healthy() && !unobserved;
    if (copies) {
      return NONE;
    }
    if (!checks && facts.election() == Facts.Election.UNSETTLED) {
      // A speaker that restarts on a slow host has yet to meet its peers, and to run its checks.
      return this;
    }
    long nanos = Math.min(failingNanos + facts.time().elapsedNanos(), limitNanos);
    boolean missed =
        unobserved
            || facts.peers().stream()
                .anyMatch(peer -> isHeardToServe(peer, facts, memory, limitNanos / 2));
    return new Lag(nanos, nanos == limitNanos && missed ? Verdict.BEHIND : verdict);
  }

  /** Whether the peer is the last primary, and may have served just now. */
  private static boolean isHeardToServe(
      KnownHost peer, Facts facts, Memory memory, long withinNanos) {
    boolean heard =
        peer.isMember()
            ? facts.leased()
            : peer.contact() == Contact.MISSING && peer.silence().hostNanos() < withinNanos;
    return heard && mayHaveServed(peer, memory);
  }

  /**
   * Whether the peer is a missing primary that this host does not try to fence. Where there is a
   * fence, a primary that is cut off serves on. So a standby may miss any amount of writes while it
   * is cut off itself, and counts no silence, or while it is not chosen, as in a drain.
   */
  private static boolean isSpared(KnownHost peer, Facts facts, Memory memory, long withinNanos) {
    long silentNanos = peer.silence().hostNanos();
    boolean cutOff = facts.network().witness() == Facts.Witness.SILENT && silentNanos < withinNanos;
    boolean passive =
        facts.election() != Facts.Election.CHOSEN
            && silentNanos + facts.time().delayNanos() >= Redundancy.fenceEndNanos(facts.time());
    return facts.fences()
        && peer.contact() == Contact.MISSING
        && (cutOff || passive)
        && mayHaveServed(peer, memory);
  }

  /** Whether the peer was a healthy primary when it last reported, or may have become one since. */
  private static boolean mayHaveServed(KnownHost peer, Memory memory) {
    ReplicaReport report = peer.lastReport();
    // A primary that has been replaced is not probed, so its silence never grows.
    boolean replaced = report.served().number() < memory.served().number();
    boolean leads = peer.isMember() ? report.role() == Role.PRIMARY : report.isActive();
    return !replaced && leads && report.healthy();
  }
}
