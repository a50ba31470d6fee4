package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The members that this one probes: those that it observes, and for a roll call some more for a
 * while, since whether those who should confirm a report are there is found out by asking.
 */
final class Subjects {
  /** Members probed for a roll call at one time, at most. */
  private static final int BORROWED_MAX = 256;

  /** How many timeouts a roll call lasts. */
  private static final int BORROWED_TIMEOUTS = 3;

  /** How late answers are taken to be until some have come in time. */
  private static final long ASSUMED_DELAY_NANOS = 100_000_000;

  private final DetectorSettings settings;
  private final long timeoutNanos;
  private final StarvationDetector strain;
  final OwnOutage outage;
  private boolean pauseAhead;
  private long graceNanos;
  private final SortedMap<MemberId, Subject> probed = new TreeMap<>();
  private long highestProbe;

  /**
   * Whether anybody's answers come in time, so that our own queue is short. Not at the start, when
   * all code runs for the first time.
   */
  private boolean keepingUp;

  /**
   * Whose timeout has become shorter since this member last looked: it may have been over before,
   * when nobody was to look.
   */
  private final SortedSet<MemberId> eased = new TreeSet<>();

  Subjects(DetectorSettings settings) {
    this.settings = settings;
    timeoutNanos = settings.timeoutNanos();
    strain = new StarvationDetector(settings);
    outage = new OwnOutage(settings);
  }

  /**
   * Observes {@code ours} from now on. Of all other {@code members} only those are still probed
   * that are being verified: whoever stopped asking would take their silence for death.
   */
  void observe(SortedSet<MemberId> ours, Collection<MemberId> members, long nowNanos) {
    probed.keySet().retainAll(members);
    probed.entrySet().removeIf(e -> !ours.contains(e.getKey()) && !e.getValue().isBeingVerified());
    probed.forEach(
        (member, subject) -> {
          if (!ours.contains(member) && !subject.borrowed) {
            subject.borrowed = true;
            subject.borrowedUntilNanos = nowNanos + BORROWED_TIMEOUTS * timeoutNanos;
          }
        });
    for (MemberId member : ours) {
      Subject known = probed.get(member);
      if (known == null || known.borrowed) {
        // What a roll call has found counts from anew: the member's lease trusts new observers for
        // as long as they could not report it.
        Subject fresh = newSubject(nowNanos);
        fresh.verification = known == null ? null : known.verification;
        probed.put(member, fresh);
      }
    }
  }

  /** Probes {@code member} for a roll call, if it is not probed anyhow and there is room. */
  void borrow(MemberId member, long nowNanos) {
    Subject known = probed.get(member);
    if (known == null) {
      if (probed.values().stream().filter(s -> s.borrowed).count() >= BORROWED_MAX) {
        return;
      }
      known = newSubject(nowNanos);
      known.borrowed = true;
      probed.put(member, known);
    }
    known.borrowedUntilNanos = nowNanos + BORROWED_TIMEOUTS * timeoutNanos;
  }

  private Subject newSubject(long nowNanos) {
    return new Subject(
        highestProbe, new RoundTrips(settings, highestProbe + 1, keepingUp), nowNanos);
  }

  /** {@code subject} has answered the probe {@code number}. */
  void answered(Subject subject, long number, long nowNanos) {
    subject.answered(number, nowNanos);
    keepingUp =
        subject.roundTrips.isPrompt()
            || probed.values().stream().anyMatch(s -> s.lastAck > 0 && s.roundTrips.isPrompt());
  }

  /**
   * The {@link RoundTrips#delayNanos} that most of those have who still answer: one slow member
   * must not slow down what goes on between the others.
   */
  long delayNanos() {
    long[] delays = new long[probed.size()];
    int answering = 0;
    for (Subject subject : probed.values()) {
      if (!subject.silent) {
        delays[answering++] = subject.roundTrips.delayNanos();
      }
    }
    Arrays.sort(delays, 0, answering);
    long median = answering == 0 ? 0 : delays[(answering - 1) / 2];
    return keepingUp ? median : Math.max(median, ASSUMED_DELAY_NANOS);
  }

  /** Ends the roll calls that are over. */
  void endRollCalls(long nowNanos) {
    probed
        .values()
        .removeIf(s -> s.borrowed && !s.isBeingVerified() && nowNanos - s.borrowedUntilNanos > 0);
  }

  @Nullable Subject get(MemberId member) {
    return probed.get(member);
  }

  void forEach(BiConsumer<MemberId, Subject> action) {
    probed.forEach(action);
  }

  /** The next probe to {@code subject}; see {@link Subject#nextProbe}. */
  Signal.Probe nextProbe(Subject subject, boolean patient, long nowNanos) {
    Signal.Probe next = subject.nextProbe(patient, pauseAhead || strain.isOurs(), nowNanos);
    highestProbe = Math.max(highestProbe, next.number());
    return next;
  }

  /** The members that are observed. */
  SortedSet<MemberId> observed() {
    SortedSet<MemberId> ours = new TreeSet<>();
    probed.forEach(
        (member, subject) -> {
          if (!subject.borrowed) {
            ours.add(member);
          }
        });
    return ours;
  }

  /** Those observed members that have not answered what they should have answered at once. */
  SortedSet<MemberId> unanswered() {
    SortedSet<MemberId> late = new TreeSet<>();
    probed.forEach(
        (member, subject) -> {
          if (!subject.borrowed && subject.lastAck < subject.lastUrgentProbe) {
            late.add(member);
          }
        });
    return late;
  }

  /** Whether {@link #unanswered} has any. */
  boolean isAnyUnanswered() {
    for (Subject subject : probed.values()) {
      if (!subject.borrowed && subject.lastAck < subject.lastUrgentProbe) {
        return true;
      }
    }
    return false;
  }

  boolean isSilent(MemberId member) {
    Subject subject = probed.get(member);
    return subject != null && subject.silent;
  }

  /** How long {@code member} may be silent until it is reported. */
  long timeoutNanos(MemberId member) {
    Subject subject = probed.get(member);
    long plainNanos = plainTimeoutNanos(member, subject);
    if (subject == null || !hasGrace(subject)) {
      return plainNanos;
    }
    KernelWatch kernel = subject.kernel;
    if (kernel != null && kernel.revoked) {
      return plainNanos;
    }
    long longestNanos = Math.max(graceNanos, plainNanos);
    if (kernel == null || !kernel.isSilent()) {
      return longestNanos;
    }
    long answeredNanos = kernel.heardNanos() - subject.lastAckNanos;
    return Math.clamp(answeredNanos + timeoutNanos, plainNanos, longestNanos);
  }

  /** Sets how long a member may be silent while its kernel answers. */
  void grace(long nanos) {
    graceNanos = nanos > timeoutNanos ? nanos : 0;
    eased.addAll(probed.keySet());
  }

  long graceNanos() {
    return graceNanos;
  }

  /** A member that has never answered gets none, or each new view would start a new grace. */
  boolean hasGrace(Subject subject) {
    return graceNanos > 0
        && subject.lastAck > 0
        && !subject.borrowed
        && !subject.silent
        && !subject.leaving;
  }

  /** The timeout of {@code member} may now lie in the past, which is no pause of this member. */
  void timeoutShortened(MemberId member) {
    eased.add(member);
  }

  void leaving(MemberId member) {
    Subject subject = probed.get(member);
    if (subject != null) {
      subject.leaving = true;
      eased.add(member);
    }
  }

  Collection<Subject> all() {
    return probed.values();
  }

  /* Lateness is estimated only where no kernel can be asked. */
  private long plainTimeoutNanos(MemberId member, @Nullable Subject subject) {
    if (subject != null && subject.echoes && graceNanos > 0) {
      return timeoutNanos;
    }
    if (subject != null && !subject.roundTrips.isPrompt()) {
      return StarvationDetector.TIMEOUTS * timeoutNanos;
    }
    return strain.timeouts(member, subject != null && subject.isInterrupted()) * timeoutNanos;
  }

  /** See {@link Detector#announcePause}. */
  void announcePause(boolean ahead) {
    pauseAhead = ahead;
  }

  /** Whether this member needs more time. */
  boolean isStrained() {
    return strain.isOurs();
  }

  /** {@code member} says of itself whether it needs more time. */
  void heardOfStrain(MemberId member, boolean strained, long nowNanos) {
    long beforeNanos = timeoutNanos(member);
    strain.heard(member, strained, nowNanos);
    if (timeoutNanos(member) < beforeNanos) {
      eased.add(member);
    }
  }

  /**
   * This member looks now, and was to look for the next round or for the first timeout before it. A
   * pause of ours is no silence of theirs: their answers may still wait in our socket. Those whose
   * answers were read meanwhile need none of it: nobody has answered later than now.
   */
  void looked(long nextRoundNanos, long nowNanos) {
    long lateNanos = nowNanos - nextTimeoutNanos(nextRoundNanos, eased);
    eased.clear();
    strain.looked(lateNanos, nowNanos);
    outage.looked(lateNanos, nowNanos);
    if (lateNanos > settings.intervalNanos() / 2) {
      probed.values().forEach(subject -> subject.forgive(lateNanos, nowNanos));
    }
  }

  /** Silent for twice as long as an alert needs: where packets are lost, silence alone is cheap. */
  boolean isLost(MemberId member, long nowNanos) {
    Subject subject = probed.get(member);
    return subject != null
        && subject.silent
        && nowNanos - subject.lastAckNanos >= 2 * timeoutNanos(member)
        && (subject.kernel == null || nowNanos - subject.silentSinceNanos >= timeoutNanos);
  }

  /** When {@code member} last answered; 0 where it is not observed. */
  long lastHeardNanos(MemberId member) {
    Subject subject = probed.get(member);
    return subject == null || subject.borrowed ? 0 : subject.lastAckNanos;
  }

  /** The earlier of {@code elseNanos} and the next moment at which a subject falls silent. */
  long nextTimeoutNanos(long elseNanos) {
    return nextTimeoutNanos(elseNanos, Set.of());
  }

  private long nextTimeoutNanos(long elseNanos, Set<MemberId> without) {
    long next = elseNanos;
    for (var entry : probed.entrySet()) {
      Subject subject = entry.getValue();
      long timeout = outage.postpone(subject.lastAckNanos + timeoutNanos(entry.getKey()));
      if (!subject.silent && timeout - next < 0 && !without.contains(entry.getKey())) {
        next = timeout;
      }
    }
    return next;
  }

  /** The earlier of {@code elseNanos} and the next moment at which a subject should have asked. */
  long nextOverdueNanos(long elseNanos) {
    long next = elseNanos;
    for (Subject subject : probed.values()) {
      next = subject.nextOverdueNanos(next);
    }
    return next;
  }

  /** The earlier of {@code elseNanos} and the next moment at which a verification goes on. */
  long nextVerificationNanos(long elseNanos) {
    long next = elseNanos;
    for (Subject subject : probed.values()) {
      Verification running = subject.verification;
      if (running != null && running.nextNanos() - next < 0) {
        next = running.nextNanos();
      }
    }
    return next;
  }
}
