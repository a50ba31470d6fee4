package dev.starling.membership.detect;

import dev.starling.membership.HostProbeStatus;
import dev.starling.membership.HostProbeStatus.Kernel;
import dev.starling.membership.HostProbeStatus.State;
import dev.starling.membership.HostProbeStatus.Verdict;
import dev.starling.membership.MemberId;
import dev.starling.membership.ObserverRings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds a dead host before the timeout, by probing its kernel when a heartbeat is late
 * (docs/explanation/design-detection.md). A probe counts as unanswered only if another member, the
 * <i>reference host</i>, has replied to the probe after it, so an observer that is cut off, or
 * behind a switch that pauses, reports no member. A kernel that answers ARP or NDP is not reported
 * either.
 */
final class HostProbes {
  /** How long an observer's report of a silent kernel counts: twice its repetition period. */
  private static final long REPORT_NANOS = 2 * HostCheck.MISSES * HostCheck.GAP_NANOS;

  /** A reply is matched against this many of the latest probes. */
  private static final int REMEMBERED = 256;

  private static final int VERDICTS_MAX = 16;

  private final MemberId self;
  private final boolean enabled;
  private final Subjects subjects;
  private final Heartbeats heartbeats;
  private final StallProbes stalls;
  private final Function<MemberId, Set<MemberId>> observersOf;
  private final HostOffers offers = new HostOffers();
  private final NavigableMap<MemberId, HostCheck> hosts = new TreeMap<>();

  /** When each observer has last reported each member's kernel. */
  private final Map<MemberId, Map<MemberId, Long>> reports = new HashMap<>();

  private final @Nullable HostCheck[] probed = new HostCheck[REMEMBERED];
  private long lastProbe;

  /** The last reference host. The search for the next one begins there. */
  private MemberId reference;

  private final List<Verdict<MemberId>> verdicts = new ArrayList<>();
  private long probeCount;
  private long checkCount;
  private long reportCount;
  private long suspicionCount;

  HostProbes(
      MemberId self,
      boolean enabled,
      Subjects subjects,
      Heartbeats heartbeats,
      StallProbes stalls,
      Function<MemberId, Set<MemberId>> observersOf) {
    this.self = self;
    this.enabled = enabled;
    this.subjects = subjects;
    this.heartbeats = heartbeats;
    this.stalls = stalls;
    this.observersOf = observersOf;
    reference = self;
  }

  /** Installs a view. Call it after {@link Subjects#observe}. */
  void viewInstalled(List<MemberId> members, long nowNanos) {
    if (!enabled) {
      return;
    }
    offers.viewInstalled(members.stream().filter(other -> !other.equals(self)).toList(), nowNanos);
    Set<MemberId> observed = subjects.observed();
    hosts.keySet().retainAll(observed);
    observed.forEach(member -> hosts.computeIfAbsent(member, _ -> new HostCheck(nowNanos)));
    reports.keySet().retainAll(members);
    reports.forEach((member, by) -> by.keySet().retainAll(observersOf.apply(member)));
  }

  /**
   * Whether every member has turned the host probe on. A member must consent to an eviction before
   * the timeout.
   */
  private boolean isAgreed() {
    return enabled && offers.isComplete();
  }

  void offered(MemberId from, Signal.HostOffer offer, List<Effect> effects) {
    if (enabled) {
      offers.received(from, offer, effects);
    }
  }

  /** Starts to probe the kernel of {@code member}, whose heartbeat is late. */
  void late(MemberId member, long nowNanos, List<Effect> effects) {
    HostCheck host = hosts.get(member);
    if (host != null && host.isIdle() && state() == State.ACTIVE) {
      checkCount++;
      host.beginFirstProbe(send(member, host, effects), nowNanos);
    }
  }

  /** Starts to probe the kernel of {@code member}, because another observer has had no reply. */
  void called(MemberId member, long nowNanos, List<Effect> effects) {
    HostCheck host = hosts.get(member);
    Subject subject = subjects.get(member);
    if (host != null
        && subject != null
        && state() == State.ACTIVE
        && host.called(lastProbe + 1, subject.lastProbe)) {
      checkCount++;
      check(member, host, subject, nowNanos, effects);
    }
  }

  void sent(long number, long nowNanos) {
    probeCount++;
    HostCheck host = hostOf(number);
    if (host != null) {
      host.sent(number, nowNanos);
    }
  }

  void replied(long number, long nowNanos) {
    HostCheck host = hostOf(number);
    if (host != null) {
      host.replied(number, nowNanos);
      hosts.values().forEach(other -> other.otherReplied(number));
    }
  }

  /** The kernel of {@code member} has answered ARP or NDP. */
  void repliedOnLink(MemberId member, long nowNanos) {
    HostCheck host = hosts.get(member);
    if (host != null) {
      host.repliedOnLink(nowNanos);
    }
  }

  private @Nullable HostCheck hostOf(long number) {
    boolean known = number > 0 && number <= lastProbe && lastProbe - number < REMEMBERED;
    return known ? probed[(int) (number % REMEMBERED)] : null;
  }

  /** The speaker of {@code member} has acknowledged the heartbeat {@code number}. */
  void speakerAnswered(MemberId member, long number) {
    HostCheck host = hosts.get(member);
    if (host != null) {
      host.speakerAnswered(number);
    }
  }

  /** Sends the due probes, and returns the members whose kernels this observer reports now. */
  List<MemberId> step(boolean allRead, long nowNanos, List<Effect> effects) {
    offers.step(nowNanos, effects);
    hosts.keySet().removeIf(member -> subjects.get(member) == null);
    List<MemberId> silent = new ArrayList<>();
    for (Map.Entry<MemberId, HostCheck> entry : hosts.entrySet()) {
      if (step(entry.getKey(), entry.getValue(), allRead, nowNanos, effects)) {
        silent.add(entry.getKey());
      }
    }
    return silent;
  }

  private boolean step(
      MemberId member, HostCheck host, boolean allRead, long nowNanos, List<Effect> effects) {
    Subject subject = Objects.requireNonNull(subjects.get(member));
    boolean complete = allRead && !(host.isAboutToReport() && stalls.awaitsLinks(member));
    HostCheck.Step step = host.step(subject.lastProbe, complete, nowNanos);
    switch (step) {
      case NOTHING -> {}
      case PROBE -> host.probed(send(member, host, effects), 0, nowNanos);
      case CHECK, REPORT -> check(member, host, subject, nowNanos, effects);
      case CALL -> {
        callObservers(member, effects);
        check(member, host, subject, nowNanos, effects);
      }
    }
    boolean reporting = step == HostCheck.Step.REPORT && isAgreed();
    reportCount += reporting && host.isFirstReport() ? 1 : 0;
    return reporting;
  }

  private void callObservers(MemberId member, List<Effect> effects) {
    for (MemberId observer : observersOf.apply(member)) {
      if (!observer.equals(self) && isAgreed()) {
        effects.add(new Effect.Send(observer, new Signal.HostCall(member)));
      }
    }
  }

  /*
   * Pings the member's host and a reference host. Also sends a heartbeat, so that a live speaker
   * can end the check if a firewall has begun to drop the pings.
   */
  private void check(
      MemberId member, HostCheck host, Subject subject, long nowNanos, List<Effect> effects) {
    long number = send(member, host, effects);
    host.probed(number, probeReference(host.isReferenceGood(), effects), nowNanos);
    heartbeats.sendUrgent(member, subject, nowNanos, effects);
    stalls.watch(member, subject, nowNanos, effects);
  }

  /**
   * Pings a host that is known to answer, to test our own link. Returns the probe's number, or 0 if
   * there is no such host. With {@code keep}, the host of the last call is preferred.
   */
  private long probeReference(boolean keep, List<Effect> effects) {
    List<MemberId> candidates = new ArrayList<>(hosts.tailMap(reference, keep).keySet());
    candidates.addAll(hosts.headMap(reference, !keep).keySet());
    for (MemberId candidate : candidates) {
      HostCheck host = hosts.get(candidate);
      if (host != null && host.isTrusted()) {
        reference = candidate;
        return send(candidate, host, effects);
      }
    }
    return 0;
  }

  private long send(MemberId member, HostCheck host, List<Effect> effects) {
    lastProbe++;
    probed[(int) (lastProbe % REMEMBERED)] = host;
    effects.add(new Effect.ProbeHost(member, lastProbe));
    return lastProbe;
  }

  /**
   * Records a report of {@code observer} that the kernel of {@code member} is silent. Returns
   * whether more than half of the member's observers, and at least two, have a current report.
   */
  boolean reported(MemberId member, MemberId observer, long nowNanos) {
    Set<MemberId> observers = observersOf.apply(member);
    if (!isAgreed() || member.equals(self) || !observers.contains(observer)) {
      return false;
    }
    Map<MemberId, Long> by = reports.computeIfAbsent(member, _ -> new HashMap<>());
    by.put(observer, nowNanos);
    by.values().removeIf(nanos -> nowNanos - nanos > REPORT_NANOS);
    return by.size() >= Math.max(2, ObserverRings.quorum(observers.size()));
  }

  /** Records for the status that reports of a silent kernel have made {@code member} a suspect. */
  void suspected(MemberId member, long nowNanos) {
    suspicionCount++;
    if (verdicts.size() == VERDICTS_MAX) {
      verdicts.removeFirst();
    }
    verdicts.addLast(new Verdict<>(suspicionCount, member, nowNanos));
  }

  /** Whether {@link #step} has something to do. */
  boolean isDue(long nowNanos) {
    return nextNanos(nowNanos + 1) - nowNanos <= 0;
  }

  /** The earlier of {@code elseNanos} and the next moment at which {@link #step} is due. */
  long nextNanos(long elseNanos) {
    long next = elseNanos;
    if (!offers.isComplete() && offers.dueNanos() - next < 0) {
      next = offers.dueNanos();
    }
    for (HostCheck host : hosts.values()) {
      if (!host.isIdle() && host.dueNanos() - next < 0) {
        next = host.dueNanos();
      }
    }
    return next;
  }

  private State state() {
    if (!isAgreed()) {
      return enabled ? State.WAITING : State.OFF;
    }
    return hosts.size() < 2 ? State.TOO_FEW_PEERS : State.ACTIVE;
  }

  HostProbeStatus<MemberId> status() {
    Map<MemberId, Kernel> kernels = new HashMap<>();
    hosts.forEach((member, host) -> kernels.put(member, host.kernel()));
    return new HostProbeStatus<>(
        state(),
        offers.missing(),
        kernels,
        verdicts,
        new HostProbeStatus.Counts(probeCount, checkCount, reportCount, suspicionCount));
  }
}
