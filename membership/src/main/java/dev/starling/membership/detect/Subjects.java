package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The members that get heartbeats from this one, and the timeout of each. Most are the members that
 * it observes, its <i>subjects</i>. Others are probed temporarily, to find out whether a member is
 * reachable from here.
 */
final class Subjects {
  /** The most members that are probed temporarily at one time. */
  private static final int TEMPORARY_MAX = 256;

  /** Temporary probing ends this many timeouts after it was last requested. */
  private static final int TEMPORARY_TIMEOUTS = 3;

  /** The round trip that is assumed until a subject has replied promptly. */
  private static final long ASSUMED_DELAY_NANOS = 100_000_000;

  private static final int CROWDED_GRACES = 5;

  private final DetectorSettings settings;
  private final long timeoutNanos;
  private final StarvationDetector starvation;
  final OwnOutage outage;
  private boolean pauseAhead;
  private long graceNanos;
  private boolean crowded;
  private final SortedMap<MemberId, ObservedMember> probed = new TreeMap<>();

  /**
   * The values of {@link #probed}, in its order. Each round walks them a dozen times, and a map's
   * iterators would take a tenth of the detector's CPU time.
   */
  private ObservedMember[] all = {};

  private long highestProbe;
  private long tickedNanos;

  /**
   * Whether any subject replies promptly, which shows that our own receive queue is short. False at
   * the start, when the JVM is still cold.
   */
  private boolean keepingUp;

  /** Whether so many replies are late that a missing one may wait in our own queue. */
  private boolean backlogged;

  /**
   * Members whose timeout was shortened since the last tick. Their deadline may lie in the past
   * although the tick is on time.
   */
  private final SortedSet<MemberId> shortened = new TreeSet<>();

  Subjects(DetectorSettings settings) {
    this.settings = settings;
    timeoutNanos = settings.timeoutNanos();
    starvation = new StarvationDetector(settings);
    outage = new OwnOutage(settings);
  }

  /**
   * Sets the members that this one observes to {@code ours}. Any other member keeps getting
   * heartbeats only while a crash hint about it is being verified.
   */
  void observe(SortedSet<MemberId> ours, Collection<MemberId> members, long nowNanos) {
    probed.keySet().retainAll(members);
    probed.entrySet().removeIf(e -> !ours.contains(e.getKey()) && !e.getValue().isBeingVerified());
    probed.forEach(
        (member, subject) -> {
          if (!ours.contains(member) && !subject.temporary) {
            subject.temporary = true;
            subject.batched = null;
            subject.temporaryUntilNanos = nowNanos + TEMPORARY_TIMEOUTS * timeoutNanos;
          }
        });
    for (MemberId member : ours) {
      ObservedMember known = probed.get(member);
      if (known == null || known.temporary) {
        // The timeout starts again: the member's lease assumes that a new observer has not been
        // counting its silence before the view.
        ObservedMember fresh = newSubject(member, nowNanos);
        fresh.verification = known == null ? null : known.verification;
        probed.put(member, fresh);
      }
    }
    probedChanged();
  }

  private void probedChanged() {
    all = probed.values().toArray(ObservedMember[]::new);
  }

  /**
   * Gives the new ones of the {@code younger} members the stall grace for their first reply. A cold
   * JVM is slow, and the merge after an eviction would cost it far more than the join.
   */
  void markJoiners(List<MemberId> younger, List<MemberId> before) {
    probed.forEach(
        (member, subject) ->
            subject.joining |= younger.contains(member) && !before.contains(member));
  }

  /** This member has just joined. The others may serve IPs, unless one is its own predecessor. */
  void markElders(MemberId self) {
    probed.forEach((member, subject) -> subject.elder = member.node() != self.node());
  }

  /**
   * Ends the joiners' grace once this member lacks its lease, which they may be withholding. In a
   * large view they are too few for that, and an overload is the likely cause.
   */
  void reviewJoiners(int members, long leaseEndNanos, long nowNanos) {
    if (leaseEndNanos == Long.MAX_VALUE
        || leaseEndNanos - nowNanos > 0
        || (members > Heartbeats.SMALL_VIEW
            && 2 * Arrays.stream(all).filter(it -> it.joining).count() <= probed.size())) {
      return;
    }
    probed.forEach(
        (member, subject) -> {
          if (subject.joining) {
            subject.joining = false;
            shortened.add(member);
          }
        });
  }

  /** Starts or prolongs temporary probes of {@code member}, unless the limit is reached. */
  void probeTemporarily(MemberId member, long nowNanos) {
    ObservedMember known = probed.get(member);
    if (known == null) {
      if (probed.values().stream().filter(s -> s.temporary).count() >= TEMPORARY_MAX) {
        return;
      }
      known = newSubject(member, nowNanos);
      known.temporary = true;
      probed.put(member, known);
      probedChanged();
    }
    known.temporaryUntilNanos = nowNanos + TEMPORARY_TIMEOUTS * timeoutNanos;
  }

  private ObservedMember newSubject(MemberId member, long nowNanos) {
    return new ObservedMember(
        member, highestProbe, new RoundTrips(settings, highestProbe + 1, keepingUp), nowNanos);
  }

  /** {@code subject} has acknowledged the heartbeat {@code number}. */
  void answered(ObservedMember subject, long number, long arrivedNanos) {
    subject.answered(number, arrivedNanos);
    keepingUp =
        subject.roundTrips.isPrompt()
            || probed.values().stream().anyMatch(s -> s.lastAck > 0 && s.roundTrips.isPrompt());
    if (backlogged || subject.roundTrips.delayNanos() > 0) {
      reviewBacklog();
    }
  }

  private void reviewBacklog() {
    long late =
        Arrays.stream(all).filter(it -> !it.silent && it.roundTrips.delayNanos() > 0).count();
    boolean before = backlogged;
    backlogged = late > 1 && 2 * late >= probed.size();
    if (before && !backlogged) {
      shortened.addAll(probed.keySet());
    }
  }

  /**
   * The median {@link RoundTrips#delayNanos} of the members that are not silent. One slow member
   * must not slow down the traffic between the others.
   */
  long delayNanos() {
    long[] delays = new long[probed.size()];
    int answering = 0;
    for (ObservedMember subject : all) {
      if (!subject.silent) {
        delays[answering++] = subject.roundTrips.delayNanos();
      }
    }
    Arrays.sort(delays, 0, answering);
    long median = answering == 0 ? 0 : delays[(answering - 1) / 2];
    return keepingUp ? median : Math.max(median, ASSUMED_DELAY_NANOS);
  }

  void endTemporaryProbes(long nowNanos) {
    for (ObservedMember it : all) {
      if (it.temporary && !it.isBeingVerified() && nowNanos - it.temporaryUntilNanos > 0) {
        probed.remove(it.member);
        probedChanged();
      }
    }
  }

  @Nullable ObservedMember get(MemberId member) {
    return probed.get(member);
  }

  void forEach(BiConsumer<MemberId, ObservedMember> action) {
    probed.forEach(action);
  }

  /** Returns the next heartbeat for {@code subject}, and records it as sent. */
  Signal.Probe nextProbe(ObservedMember subject, boolean patient, long nowNanos) {
    Signal.Probe next = subject.nextProbe(patient, pauseAhead || starvation.isStarved(), nowNanos);
    highestProbe = Math.max(highestProbe, next.number());
    return next;
  }

  /** The members that this one observes, without the temporary ones. */
  SortedSet<MemberId> observed() {
    SortedSet<MemberId> ours = new TreeSet<>();
    probed.forEach(
        (member, subject) -> {
          if (!subject.temporary) {
            ours.add(member);
          }
        });
    return ours;
  }

  /**
   * Whether a late heartbeat of {@code subject} calls for a probe of its port. On a starved member
   * most heartbeats are late, and each probe wakes a peer that is probably starved too. A member
   * that reads in batches finds a crash without them, when the host refuses a heartbeat.
   */
  boolean needsPortProbes(ObservedMember subject) {
    return subject.batched == null || !isStrained();
  }

  private boolean owesReply(ObservedMember subject) {
    return !subject.temporary
        && subject.lastAck < subject.lastUrgentProbe
        && needsPortProbes(subject);
  }

  /** The observed members that owe an immediate acknowledgement, and whose ports are probed. */
  SortedSet<MemberId> unanswered() {
    SortedSet<MemberId> late = new TreeSet<>();
    probed.forEach(
        (member, subject) -> {
          if (owesReply(subject)) {
            late.add(member);
          }
        });
    return late;
  }

  /** Whether {@link #unanswered} is not empty. Builds no set, because it runs in each round. */
  boolean isAnyUnanswered() {
    for (ObservedMember subject : all) {
      if (owesReply(subject)) {
        return true;
      }
    }
    return false;
  }

  /** Whether every subject has answered promptly, and this member has not been late itself. */
  boolean areAtRest() {
    for (ObservedMember subject : all) {
      boolean prompt = subject.lastAck >= subject.lastUrgentProbe && subject.roundTrips.isPrompt();
      if (!prompt || subject.silent || subject.temporary || subject.kernel != null) {
        return false;
      }
    }
    return shortened.isEmpty() && !outage.isWaiting() && !isStrained();
  }

  boolean isSilent(MemberId member) {
    ObservedMember subject = probed.get(member);
    return subject != null && subject.silent;
  }

  /**
   * How long {@code subject} may be silent before an alert. Under a stall grace, the timeout counts
   * from its kernel's last reply, up to the end of the grace.
   */
  long timeoutNanos(ObservedMember subject) {
    long plainNanos = plainTimeoutNanos(subject);
    if (!hasGrace(subject)) {
      return plainNanos;
    }
    KernelWatch kernel = subject.kernel;
    if (kernel != null && kernel.revoked) {
      return plainNanos;
    }
    long longestNanos = Math.max(graceNanos * (crowded ? CROWDED_GRACES : 1), plainNanos);
    if (kernel == null || !kernel.isSilent()) {
      return longestNanos;
    }
    // A pause of this member postpones the last acknowledgement, and so this wait too.
    long answeredNanos = Math.max(0, kernel.heardNanos() - subject.lastAckNanos);
    // A firewall may drop the pings, and a late event loop has not sent its ARP requests yet.
    int timeouts = kernel.linksSilent ? 1 : StarvationDetector.TIMEOUTS;
    return Math.clamp(answeredNanos + timeouts * timeoutNanos, plainNanos, longestNanos);
  }

  /**
   * Sets whether this member is starved in a large view. Its peers are then probably starved too,
   * and an eviction with its merge would add to the load, so their graces last longer.
   */
  void crowded(boolean now) {
    if (crowded && !now) {
      shortened.addAll(probed.keySet());
    }
    crowded = now;
  }

  /** Sets how long a member may be silent while its kernel answers. */
  void grace(long nanos) {
    graceNanos = nanos > timeoutNanos ? nanos : 0;
    shortened.addAll(probed.keySet());
  }

  long graceNanos() {
    return graceNanos;
  }

  /**
   * Whether the stall grace applies. Before its first reply only a join gives it, or each view of a
   * partition would start a new grace.
   */
  boolean hasGrace(ObservedMember subject) {
    return graceNanos > 0
        && (subject.lastAck > 0 || subject.joining || subject.elder)
        && !subject.temporary
        && !subject.silent
        && !subject.leaving;
  }

  /** Notes a shortened timeout, so that its past deadline is not taken for a pause of our own. */
  void timeoutShortened(MemberId member) {
    shortened.add(member);
  }

  void leaving(MemberId member) {
    ObservedMember subject = probed.get(member);
    if (subject != null) {
      subject.leaving = true;
      shortened.add(member);
    }
  }

  /** Returns all members that are probed. The caller must not change the array. */
  ObservedMember[] all() {
    return all;
  }

  /*
   * The timeout without a stall grace. Congestion and starvation extend it only if the member's
   * kernel cannot be probed instead.
   */
  private long plainTimeoutNanos(ObservedMember subject) {
    if (subject.echoes && subject.lastAck > 0 && graceNanos > 0) {
      return timeoutNanos;
    }
    if (backlogged || !subject.roundTrips.isPrompt()) {
      return StarvationDetector.TIMEOUTS * timeoutNanos;
    }
    return starvation.timeouts(subject.member, subject.isInterrupted()) * timeoutNanos;
  }

  /** See {@link Detector#announcePause}. */
  void announcePause(boolean ahead) {
    pauseAhead = ahead;
  }

  /** Whether this member is CPU-starved. */
  boolean isStrained() {
    return starvation.isStarved();
  }

  /** Records the starvation flag from a heartbeat of {@code member}. */
  void heardOfStarvation(MemberId member, boolean strained, long nowNanos) {
    if (!strained && !starvation.isAnyPeerStarved()) {
      return;
    }
    ObservedMember subject = probed.get(member);
    long beforeNanos = subject == null ? 0 : timeoutNanos(subject);
    starvation.heard(member, strained, nowNanos);
    if (subject != null && timeoutNanos(subject) < beforeNanos) {
      shortened.add(member);
    }
  }

  /**
   * Measures how late this tick is, against the next round or an earlier timeout. A pause of this
   * process is subtracted from each subject's silence, because acknowledgements may still wait in
   * our socket.
   */
  void ticked(long nextRoundNanos, long nowNanos) {
    long lateNanos = nowNanos - nextTimeoutNanos(nextRoundNanos, shortened);
    shortened.clear();
    tickedNanos = nowNanos;
    starvation.ticked(lateNanos, nowNanos);
    outage.ticked(lateNanos, nowNanos);
    if (lateNanos > settings.intervalNanos() / 2) {
      probed
          .values()
          .forEach(
              subject -> subject.discountPause(lateNanos, graceNanos - timeoutNanos, nowNanos));
    }
  }

  /**
   * Whether {@code member} has been silent for twice its timeout, and so counts as unreachable. One
   * timeout is too little evidence on a lossy network.
   */
  boolean isLongSilent(MemberId member, long nowNanos) {
    ObservedMember subject = probed.get(member);
    return subject != null && subject.silent && nowNanos - longSilentNanos(subject) >= 0;
  }

  private long longSilentNanos(ObservedMember subject) {
    long nanos = subject.lastAckNanos + 2 * timeoutNanos(subject);
    long probedNanos = subject.silentSinceNanos + timeoutNanos;
    return subject.kernel != null && probedNanos - nanos > 0 ? probedNanos : nanos;
  }

  /** The earlier of {@code elseNanos} and the next moment that {@link #isLongSilent} awaits. */
  long nextLongSilenceNanos(long elseNanos) {
    long next = elseNanos;
    for (ObservedMember subject : all) {
      long nanos = subject.silent ? longSilentNanos(subject) : next;
      next = nanos - tickedNanos > 0 && nanos - next < 0 ? nanos : next;
    }
    return next;
  }

  /** When {@code member} last answered; 0 where it is not observed. */
  long lastHeardNanos(MemberId member) {
    ObservedMember subject = probed.get(member);
    return subject == null || subject.temporary ? 0 : subject.lastAckNanos;
  }

  /** The earlier of {@code elseNanos} and the next moment at which a subject falls silent. */
  long nextTimeoutNanos(long elseNanos) {
    return nextTimeoutNanos(elseNanos, Set.of());
  }

  private long nextTimeoutNanos(long elseNanos, Set<MemberId> without) {
    long next = elseNanos;
    for (ObservedMember subject : all) {
      long timeout = outage.postpone(subject.lastAckNanos + timeoutNanos(subject));
      if (!subject.silent && timeout - next < 0 && !without.contains(subject.member)) {
        next = timeout;
      }
    }
    return next;
  }

  /** The earlier of {@code elseNanos} and the next time by which a peer must start an exchange. */
  long nextOverdueNanos(long elseNanos) {
    long next = elseNanos;
    for (ObservedMember subject : all) {
      next = subject.nextOverdueNanos(next);
    }
    return next;
  }

  /** The earlier of {@code elseNanos} and the next step of a verification. */
  long nextVerificationNanos(long elseNanos) {
    long next = elseNanos;
    for (ObservedMember subject : all) {
      Verification running = subject.verification;
      if (running != null && running.nextNanos() - next < 0) {
        next = running.nextNanos();
      }
    }
    return next;
  }
}
