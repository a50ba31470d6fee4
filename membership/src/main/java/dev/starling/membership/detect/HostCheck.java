package dev.starling.membership.detect;

import dev.starling.membership.HostProbeStatus.Kernel;

/**
 * What one observer knows about the kernel of one member, and when it probes that kernel next.
 *
 * <pre>
 * TESTING ─ all probes answered → IDLE ─ late heartbeat → FIRST_PROBE ─ no reply → CHECKING
 * </pre>
 *
 * A <i>test</i> shows that the kernel answers pings reliably. A <i>check</i> finds out whether it
 * has died: each probe is followed by one to another member, the <i>reference host</i>, and counts
 * as missed only if that host replies. A reply of the kernel ends FIRST_PROBE and CHECKING. After
 * any lost probe the kernel is tested again.
 */
final class HostCheck {
  /** Between two probes, and how long a reply may take in a test. */
  static final long GAP_NANOS = 10_000_000;

  /** After this many missed probes, the observer reports the kernel as silent. */
  static final int MISSES = 3;

  /** How long the first probe may stay unanswered before the other observers probe too. */
  private static final long FIRST_PROBE_NANOS = 2_000_000;

  /** The probes in a test: more than the usual burst of a firewall's rate limit, which is five. */
  private static final int TEST_PROBES = 8;

  /** A check ends after this many probes. Only the normal timeout can then evict the member. */
  private static final int CHECK_PROBES_MAX = 6 * MISSES;

  private static final long RETEST_NANOS_MIN = 250_000_000;
  private static final long RETEST_NANOS_MAX = 10_000_000_000L;

  /** After this many failed tests in a row (four seconds), the status shows "unanswered". */
  private static final int FAILURES_BEFORE_REPORT = 5;

  /** The action that {@link #step} requests. */
  enum Step {
    NOTHING,
    /** Probe the kernel. */
    PROBE,
    /** Ping the kernel and a reference host, and send the member a heartbeat. */
    CHECK,
    /** Request that the other observers probe the kernel too, and go on as for {@link #CHECK}. */
    CALL,
    /** Report the kernel as silent, and go on as for {@link #CHECK}. */
    REPORT
  }

  private enum Phase {
    TESTING,
    IDLE,
    FIRST_PROBE,
    CHECKING
  }

  private Phase phase = Phase.TESTING;
  private long dueNanos;
  private int failures;

  /** The probes sent in this phase. */
  private int probes;

  /** The probes of this check that went unanswered while the reference host replied. */
  private int misses;

  private long lastProbe;
  private boolean lastProbeSent;
  private long lastReply;

  /** The number of the first probe since the member fell silent. Older replies prove nothing. */
  private long firstProbe;

  /** The probe of the reference host that followed {@link #lastProbe}, or 0. */
  private long referenceProbe;

  private boolean referenceReplied;

  /** The number of the last heartbeat before this check, and whether a later one was answered. */
  private long heartbeatBefore;

  private boolean speakerAnswered;

  HostCheck(long nowNanos) {
    dueNanos = nowNanos;
  }

  Kernel kernel() {
    if (phase != Phase.TESTING) {
      return Kernel.ANSWERS;
    }
    return failures < FAILURES_BEFORE_REPORT ? Kernel.TESTING : Kernel.UNANSWERED;
  }

  /** Whether the kernel is known to answer, and nothing is due. */
  boolean isIdle() {
    return phase == Phase.IDLE;
  }

  /** Whether the kernel is known to answer, and has missed no probe yet. */
  boolean isTrusted() {
    return phase == Phase.IDLE || phase == Phase.FIRST_PROBE;
  }

  /** When {@link #step} is due, unless {@link #isIdle}. */
  long dueNanos() {
    return dueNanos;
  }

  /** Whether one more miss causes the first report of this check. */
  boolean isAboutToReport() {
    return misses == MISSES - 1;
  }

  /** Whether the last step has made the first report of this check. */
  boolean isFirstReport() {
    return misses == MISSES;
  }

  /** Whether the last probe of a reference host was answered. Also true if none was sent. */
  boolean isReferenceGood() {
    return referenceProbe == 0 || referenceReplied;
  }

  /** Records the first probe after a late heartbeat. Call it only if {@link #isIdle}. */
  void beginFirstProbe(long number, long nowNanos) {
    enter(Phase.FIRST_PROBE);
    firstProbe = number;
    probed(number, 0, nowNanos);
  }

  /**
   * Starts a check because another observer has had no reply from the kernel. Returns false, and
   * does nothing, unless {@link #isIdle}. {@code number} is the number of the check's first probe,
   * and {@code lastHeartbeat} that of the last heartbeat before it.
   */
  boolean called(long number, long lastHeartbeat) {
    if (phase != Phase.IDLE) {
      return false;
    }
    firstProbe = number;
    beginCheck(lastHeartbeat);
    return true;
  }

  private void beginCheck(long lastHeartbeat) {
    enter(Phase.CHECKING);
    heartbeatBefore = lastHeartbeat;
    speakerAnswered = false;
  }

  /** Records a new probe, and the probe {@code reference} of the reference host (0 for none). */
  void probed(long number, long reference, long nowNanos) {
    probes++;
    lastProbe = number;
    lastProbeSent = false;
    referenceProbe = reference;
    referenceReplied = false;
    await(nowNanos);
  }

  /** Restarts the wait for a reply when the probe is really sent, which may be late. */
  void sent(long number, long nowNanos) {
    if (number == lastProbe) {
      lastProbeSent = true;
      await(nowNanos);
    }
  }

  private void await(long nowNanos) {
    if (probes > 0) {
      dueNanos = nowNanos + (phase == Phase.FIRST_PROBE ? FIRST_PROBE_NANOS : GAP_NANOS);
    }
  }

  /** The kernel has replied to the probe {@code number}. */
  void replied(long number, long nowNanos) {
    lastReply = Math.max(lastReply, number);
    if ((phase == Phase.FIRST_PROBE || phase == Phase.CHECKING) && number >= firstProbe) {
      if (number == firstProbe) {
        enter(Phase.IDLE);
      } else {
        test(nowNanos);
      }
    }
  }

  /** Ends a check because the kernel has answered ARP or NDP: a firewall may drop the pings. */
  void repliedOnLink(long nowNanos) {
    if (phase == Phase.CHECKING) {
      test(nowNanos);
    }
  }

  /** Records a reply from any host, in case {@code number} is the probe of the reference host. */
  void otherReplied(long number) {
    referenceReplied |= number == referenceProbe;
  }

  /** The member's speaker has acknowledged the heartbeat {@code number}. */
  void speakerAnswered(long number) {
    speakerAnswered |= number > heartbeatBefore;
  }

  /**
   * Advances the probing of the member's kernel, and returns what the observer must send now.
   *
   * @param lastHeartbeat the number of the last heartbeat sent to the member
   * @param allRead whether all probe replies that arrived before {@code nowNanos} have been
   *     recorded. If not, no probe counts as missed, because its reply may be unread
   */
  Step step(long lastHeartbeat, boolean allRead, long nowNanos) {
    if (nowNanos - dueNanos < 0) {
      return Step.NOTHING;
    }
    return switch (phase) {
      case IDLE -> Step.NOTHING;
      case TESTING -> continueTest(nowNanos);
      case FIRST_PROBE -> {
        beginCheck(lastHeartbeat);
        yield Step.CALL;
      }
      case CHECKING -> continueCheck(allRead, nowNanos);
    };
  }

  private Step continueTest(long nowNanos) {
    if (probes > 0 && lastReply < lastProbe) {
      long pauseNanos = Math.min(RETEST_NANOS_MIN << Math.min(failures, 8), RETEST_NANOS_MAX);
      failures = Math.min(failures + 1, Short.MAX_VALUE);
      test(nowNanos + pauseNanos);
      return Step.NOTHING;
    }
    if (probes < TEST_PROBES) {
      return Step.PROBE;
    }
    failures = 0;
    enter(Phase.IDLE);
    return Step.NOTHING;
  }

  private Step continueCheck(boolean allRead, long nowNanos) {
    if (speakerAnswered || probes >= CHECK_PROBES_MAX) {
      test(nowNanos);
      return Step.NOTHING;
    }
    if (!(allRead && lastProbeSent && referenceReplied)) {
      return Step.CHECK;
    }
    misses++;
    return misses % MISSES == 0 ? Step.REPORT : Step.CHECK;
  }

  private void test(long startNanos) {
    enter(Phase.TESTING);
    dueNanos = startNanos;
  }

  private void enter(Phase next) {
    phase = next;
    probes = 0;
    misses = 0;
    referenceProbe = 0;
  }
}
