package dev.starling.core.pipeline;

import dev.starling.core.Event;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import java.util.ArrayList;
import java.util.List;

/**
 * The reports about peers that wait for a common step. A step costs far more than a report, and
 * late peers cause most reports. A speaker that is late itself therefore steps less often, which
 * lets an overload end. Any other event ends the wait.
 *
 * <p>So does any timer, unless the speaker <i>rests</i>: it owns no IP, and its last step was very
 * slow. It has nothing to release, and its claims would be late anyway.
 */
final class DeferredReports {
  /** A report that has waited less than this shows a speaker that keeps up. */
  private static final long LATE_NANOS = 3_000_000;

  /** A late report waits so many times as long again. */
  private static final int WAITS = 8;

  /** The longest rest of a speaker without IPs, after a step that took half as long. */
  private static final long REST_NANOS_MAX = 1_000_000_000;

  /** How long a peer's announcements of its own IPs gather. */
  private static final long ANNOUNCEMENTS_NANOS = 20_000_000;

  private static final long HEALTH_NANOS = 10_000_000;

  /** Recording a result costs almost nothing. */
  private static final int HEALTH_MAX = 4_096;

  /** Bounds the time of a step. */
  private static final int REPORTS_MAX = 256;

  record Report(Event event, long arrivedNanos) {}

  private List<Report> reports = new ArrayList<>();
  private long deadlineNanos = Instants.NEVER;
  private boolean resting;
  private boolean stepped;
  private long workedNanos;

  /** Keeps the event and returns true, unless it needs a step now. */
  boolean add(Event event, boolean serving, long arrivedNanos, long nowNanos) {
    long lateNanos = nowNanos - arrivedNanos;
    if (!isReport(event)
        || (reports.isEmpty() && lateNanos < LATE_NANOS)
        || reports.size() >= REPORTS_MAX
        || Instants.hasCome(deadlineNanos, nowNanos)) {
      return false;
    }
    if (reports.isEmpty()) {
      long waitNanos = Math.min(WAITS * lateNanos, Delays.DEFER_NANOS);
      long restNanos = serving ? 0 : Math.min(2 * workedNanos, REST_NANOS_MAX);
      resting = restNanos > Delays.DEFER_NANOS;
      deadlineNanos = nowNanos + Math.max(waitNanos, restNanos);
    }
    return reports.add(new Report(event, arrivedNanos));
  }

  /** The same for an announcement that agrees with the election. Thousands follow a failover. */
  boolean addAnnouncement(Event.ForeignClaim claim, long arrivedNanos, long nowNanos) {
    return gather(new Report(claim, arrivedNanos), ANNOUNCEMENTS_NANOS, REPORTS_MAX, nowNanos);
  }

  /** The same for the health of one of many services. A check that they share changes them all. */
  boolean addHealth(Event.HealthChanged result, long arrivedNanos, long nowNanos) {
    return gather(new Report(result, arrivedNanos), HEALTH_NANOS, HEALTH_MAX, nowNanos);
  }

  private boolean gather(Report report, long waitNanos, int most, long nowNanos) {
    if (reports.size() >= most || Instants.hasCome(deadlineNanos, nowNanos)) {
      return false;
    }
    deadlineNanos = Instants.earlier(deadlineNanos, nowNanos + waitNanos);
    return reports.add(report);
  }

  private static boolean isReport(Event event) {
    return event instanceof Event.MessageReceived
        || event instanceof Event.OutsiderHeard
        || event instanceof Event.SignOfLife
        || event instanceof Event.StallChanged
        || event instanceof Event.ProbeAnswered
        || event instanceof Event.HostsProbed
        || event instanceof Event.WitnessHeard
        || event instanceof Event.Dropped;
  }

  /** Returns the reports in the order of their arrival, and forgets them. */
  List<Report> take() {
    stepped = true;
    if (reports.isEmpty()) {
      return List.of();
    }
    List<Report> taken = reports;
    reports = new ArrayList<>();
    deadlineNanos = Instants.NEVER;
    resting = false;
    return taken;
  }

  /** Records how long a turn of the event loop took. */
  void worked(long nanos) {
    workedNanos = stepped ? nanos : workedNanos;
    stepped = false;
  }

  /** Whether the timers of the parts wait for {@link #deadlineNanos} too. */
  boolean isResting() {
    return resting;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }
}
