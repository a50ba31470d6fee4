package dev.starling.kube.deadnode.marks.rules;

import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.hosts.Baseline;
import dev.starling.kube.deadnode.hosts.HostProbeResult;
import dev.starling.kube.deadnode.hosts.Timer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges from this speaker's probes whether another node's host is silent, which is the evidence
 * for marking its Pods as not ready.
 *
 * <p><b>A firewall.</b> A host without a {@link Baseline} is never found silent ({@code
 * MarkerTest#aHostBehindAFirewallIsReportedAndNeverMarked}).
 *
 * <p><b>A short pause.</b> n3's switch port stalls for a second, which is enough for a failover of
 * its IPs. A false mark lasts much longer than that. So only a probe that starts 0.8 s after the
 * first sign of silence counts ({@code MarkerSimTest#aPauseOfUpToASecondMarksNoPod}).
 *
 * <p>Silence counts for 2 s, and then needs a new probe.
 */
final class PeerHost {
  /** How long silence counts as evidence. */
  static final long EVIDENCE_MILLIS = 2_000;

  /**
   * The delay from the first sign of silence to the decisive probe. That probe ends over a second
   * after the host fell silent, so a one-second stall of a switch causes no mark.
   */
  private static final long PATIENCE_MILLIS = 800;

  /** The longest gap between two signs of silence that belong to the same outage. */
  private static final long QUIET_MILLIS = 3_000;

  /** Between the probes of a host that answers without its speaker. */
  static final long WATCH_MILLIS = 200;

  /** A departure this soon after a closed port counts as a crash of the speaker. */
  private static final long CLOSED_MILLIS = 10_000;

  private static final long BASELINE_MILLIS = 600_000;
  private static final long BASELINE_RETRY_MILLIS = 5_000;

  private final String node;
  private final Timer closed = new Timer();
  private final Timer patience = new Timer();

  /** Runs after any sign of silence, also one that is too early to count. */
  private final Timer quiet = new Timer();

  private final Timer recent = new Timer();
  private final Timer watch = new Timer();

  /** Runs after a missed probe that counts as evidence. */
  private final Timer silent = new Timer();

  private final Timer inconclusive = new Timer();
  private final Timer wanted = new Timer();
  private final Timer baselineFresh = new Timer();
  private List<ServiceIp> addresses = List.of();
  private final Baseline baseline = new Baseline();
  private Action.@Nullable ProbeHost pending;
  private boolean member;
  private boolean suspected;
  private boolean crashed;
  private boolean answered;
  private long answeredNanos;

  /** Whether the latest probe began too early for its silence to count. */
  private boolean early;

  PeerHost(String node) {
    this.node = node;
  }

  /** An empty list, as a new Pod has at first, keeps the addresses. */
  void addresses(List<ServiceIp> next) {
    if (!next.isEmpty() && !next.equals(addresses)) {
      addresses = next;
      baseline.forgetWay();
      pending = null;
      silent.stop();
      baselineFresh.stop();
    }
  }

  void joined() {
    member = true;
    suspected = false;
    crashed = false;
    answered = false;
    pending = null;
    baseline.forgetMisses();
    Stream.of(closed, quiet, watch, silent, inconclusive, wanted, baselineFresh)
        .forEach(Timer::stop);
  }

  void left(long nowNanos) {
    member = false;
    crashed = closed.isRunning(nowNanos);
    if (suspected && !crashed) {
      patience.start(nowNanos, PATIENCE_MILLIS);
      quiet.start(nowNanos, QUIET_MILLIS);
    }
    early = false;
    pending = null;
  }

  void suspected(boolean now) {
    if (member) {
      suspected = now;
    }
  }

  void portClosed(long nowNanos) {
    closed.start(nowNanos, CLOSED_MILLIS);
    crashed |= !member;
  }

  /** Requests probes of this host for the next second. */
  void want(long nowNanos) {
    wanted.start(nowNanos, EVIDENCE_MILLIS / 2);
  }

  /** Returns the reason to report while the host answers. */
  Guard whyAlive() {
    if (crashed) {
      return Guard.PORT_CLOSED;
    }
    return suspected ? Guard.HOST_ANSWERS : Guard.SPEAKER_LEFT;
  }

  /** Whether there is a recent sign of silence, which justifies asking the other speakers. */
  boolean isQuiet(long nowNanos) {
    return quiet.isRunning(nowNanos);
  }

  /** Whether the latest probe got an answer. */
  boolean hasAnswered() {
    return answered;
  }

  /** Returns the time of that answer. It may be old, because only the leader probes on. */
  long answeredNanos() {
    return answeredNanos;
  }

  boolean isSilent(long nowNanos) {
    return silent.isRunning(nowNanos);
  }

  /** Whether the host answers no probe although its speaker is a member. */
  boolean ignoresProbes() {
    return member && baseline.ignoresProbes();
  }

  Testimony testimony(long nowNanos) {
    if (answered && recent.isRunning(nowNanos)) {
      return Testimony.ALIVE;
    }
    if (baseline.way() == null || inconclusive.isRunning(nowNanos)) {
      return Testimony.UNKNOWN;
    }
    return isSilent(nowNanos) ? Testimony.SILENT : Testimony.PENDING;
  }

  boolean needsEvidence(long nowNanos) {
    return !member
        && pending == null
        && wanted.isRunning(nowNanos)
        && (answered
            ? !watch.isRunning(nowNanos)
            : !(early && patience.isRunning(nowNanos)) && testimony(nowNanos) == Testimony.PENDING);
  }

  boolean needsBaseline(long nowNanos) {
    return takesBaseline() && !baselineFresh.isRunning(nowNanos);
  }

  long millisToBaseline(long nowNanos) {
    return takesBaseline() ? baselineFresh.remainingMillis(nowNanos) : Long.MAX_VALUE;
  }

  private boolean takesBaseline() {
    return member && pending == null && !addresses.isEmpty();
  }

  boolean isWanted(long nowNanos) {
    return wanted.isRunning(nowNanos);
  }

  Action.ProbeHost startProbe(long nowNanos) {
    var request = new Action.ProbeHost(node, addresses, nowNanos);
    pending = request;
    if (!member && !quiet.isRunning(nowNanos)) {
      patience.start(nowNanos, PATIENCE_MILLIS);
    }
    early = patience.isRunning(nowNanos);
    return request;
  }

  /** Ignores a probe that began before the last change of membership or address. */
  void probed(Action.ProbeHost request, HostProbeResult result, long nowNanos) {
    if (!request.equals(pending)) {
      return;
    }
    pending = null;
    if (member) {
      learnBaseline(result, nowNanos);
    } else if (result.answered() != null) {
      answered = true;
      answeredNanos = nowNanos;
      quiet.stop();
      recent.start(nowNanos, EVIDENCE_MILLIS);
      watch.start(nowNanos, WATCH_MILLIS);
    } else if (!baseline.showsSilence(result)) {
      answered = false;
      inconclusive.start(nowNanos, EVIDENCE_MILLIS);
    } else {
      answered = false;
      quiet.start(nowNanos, QUIET_MILLIS);
      silent.start(nowNanos, early ? 0 : EVIDENCE_MILLIS);
    }
  }

  private void learnBaseline(HostProbeResult result, long nowNanos) {
    baseline.learn(result);
    long[] delays = {BASELINE_MILLIS, BASELINE_RETRY_MILLIS, BASELINE_MILLIS / 10};
    baselineFresh.start(nowNanos, delays[baseline.misses()]);
  }
}
