package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import dev.starling.membership.ObserverRings;
import dev.starling.membership.Observers;
import dev.starling.membership.QuorumDemand;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The time until which no quorum can have replaced this member. A plain {@link Lease} does not
 * prove that: a partition may cut an owner off together with its observers, which keep renewing it.
 *
 * <p><b>Evidence.</b> A <i>sighting</i> of member m at time t means that at t, m had installed no
 * view later than ours. Each member sights itself when it sends, and relays all its sightings on
 * its heartbeats, one byte for each member. Sightings pass only between members of the same view,
 * and stay true when we install a later one.
 *
 * <p><b>Clocks.</b> A sighting travels as an age, rounded up. The sender counts it from a time that
 * our clock has certainly reached: our last timestamp, plus the time since the sender read that.
 * Delay, loss and pauses therefore never make a sighting younger.
 *
 * <p><b>Safety.</b> The lease lasts less than {@link QuorumDemand#TIMEOUTS} timeouts from the
 * latest time at which a quorum of the expected nodes was sighted. Suppose that a quorum has
 * installed a later view by time T. Any two quorums share a member, so every quorum contains one
 * that cannot be sighted after T. Our lease has therefore ended by T plus that many timeouts.
 *
 * <p><b>View changes.</b> That argument assumes that we stay in our view. A new view does not
 * extend the lease until a quorum has acknowledged it as the successor of ours (the core's {@code
 * ViewChain}).
 *
 * <p><b>Not covered:</b> a clock that stops, and nodes that expect different sets of nodes.
 */
final class QuorumLease {
  private static final int UNITS_IN_TIMEOUT = 16;
  private static final byte[] NO_AGES = {};

  /** A peer's last timestamp, and our clock when we received it. */
  private record Stamp(long theirNanos, long ourNanos) {}

  private final MemberId self;
  private final long validNanos;
  private final long intervalNanos;
  private final int unitMicros;
  private final Map<MemberId, Stamp> stamps = new HashMap<>();
  private Map<MemberId, Integer> positions = Map.of();
  private List<MemberId> members = List.of();
  private long[] seenNanos = {};
  private long sequence;
  private long digest;

  /** Whether all members of the view support quorum leases. */
  private boolean supported;

  /** Whether the view is too large for all members to observe each other. */
  private boolean sparse;

  private QuorumDemand demand = QuorumDemand.NONE;

  /** The positions in the view of the expected nodes. */
  private int[] voters = {};

  private long untilNanos;
  private long renewedNanos;

  /** The end of the lease before this view. It applies until a quorum acknowledges the view. */
  private long capNanos = Long.MAX_VALUE;

  QuorumLease(MemberId self, DetectorSettings settings) {
    this.self = self;
    validNanos = QuorumDemand.TIMEOUTS * (settings.timeoutNanos() - settings.marginNanos());
    intervalNanos = settings.intervalNanos();
    unitMicros = Math.clamp(settings.timeoutNanos() / UNITS_IN_TIMEOUT / 1_000, 1, 1 << 30);
  }

  /** Whether the members of the view relay sightings because they do not all observe each other. */
  boolean isRelayed() {
    return supported && sparse;
  }

  /**
   * Installs a view, and keeps the sightings of the members that stay.
   *
   * @param leaseNanos the end of the lease in the previous view
   */
  void viewInstalled(
      List<MemberId> view, long number, int observers, long leaseNanos, long nowNanos) {
    long[] kept = new long[view.size()];
    Map<MemberId, Integer> next = new HashMap<>();
    digest = number;
    for (int i = 0; i < kept.length; i++) {
      MemberId member = view.get(i);
      Integer before = positions.get(member);
      kept[i] = before == null ? unseenNanos(nowNanos) : seenNanos[before];
      next.put(member, i);
      digest = ObserverRings.mix(ObserverRings.mix(digest ^ member.node()) ^ member.incarnation());
    }
    members = view;
    positions = next;
    seenNanos = kept;
    sequence = number;
    stamps.keySet().retainAll(next.keySet());
    supported = view.stream().allMatch(Observers::relays);
    sparse = view.size() - 1 > observers;
    capNanos = leaseNanos == Long.MAX_VALUE ? nowNanos : leaseNanos;
    findVoters();
  }

  /**
   * Notifies all members of when we last heard each subject that the new view lacks. Any member may
   * take over a unique IP from that subject, and must wait until the lease that we renewed ends.
   */
  List<DetectorEffect> reportDropped(Subjects subjects, long nowNanos) {
    List<DetectorEffect> effects = new ArrayList<>();
    for (MemberId subject : subjects.observed()) {
      if (!members.contains(subject)) {
        long heardNanos = subjects.lastHeardNanos(subject);
        effects.add(new DetectorEffect.Dropped(subject, self, sequence, heardNanos));
        var signal = new Signal.Dropped(subject, sequence, nowNanos - heardNanos);
        members.stream()
            .filter(member -> !member.equals(self) && Observers.relays(member))
            .forEach(member -> effects.add(new DetectorEffect.Send(member, signal)));
      }
    }
    return effects;
  }

  /** Sets which quorum the lease needs, if any. {@code valid} is whether the lease is valid now. */
  void demand(QuorumDemand next, boolean valid, long nowNanos) {
    if (!isDemanded() || !next.voters().equals(demand.voters())) {
      // A valid lease continues for half its length, so that sightings of the new quorum can
      // arrive. It never outlasts a quorum lease that the old quorum has granted.
      boolean bridged = valid && (isDemanded() || next.inherited());
      long bridgeNanos = nowNanos + validNanos / 2;
      untilNanos =
          !bridged ? nowNanos : isDemanded() ? earlier(untilNanos, bridgeNanos) : bridgeNanos;
    }
    demand = next;
    findVoters();
    renew(nowNanos);
  }

  /** Returns {@code leaseNanos}, or the end of a demanded quorum lease if that is earlier. */
  long limit(long leaseNanos) {
    if (!isDemanded()) {
      return leaseNanos;
    }
    long end = demand.confirmedView() == sequence ? untilNanos : earlier(untilNanos, capNanos);
    return leaseNanos == Long.MAX_VALUE ? end : earlier(leaseNanos, end);
  }

  /** Merges the sightings of a member of the same view into ours. */
  void merge(MemberId from, Sightings theirs, long nowNanos) {
    if (!positions.containsKey(from)) {
      return;
    }
    stamps.put(from, new Stamp(theirs.stampNanos, nowNanos));
    if (theirs.view != digest || theirs.members() != seenNanos.length || theirs.unitMicros <= 0) {
      return;
    }
    long baseNanos = earlier(theirs.baseNanos, nowNanos);
    for (int i = 0; i < seenNanos.length; i++) {
      int age = theirs.age(i);
      long nanos = baseNanos - age * 1_000L * theirs.unitMicros;
      if (age != Sightings.UNSEEN && nanos - seenNanos[i] > 0) {
        seenNanos[i] = nanos;
      }
    }
    if (nowNanos - renewedNanos >= intervalNanos || untilNanos - nowNanos < validNanos / 2) {
      renew(nowNanos);
    }
  }

  /** Adds the sightings to the heartbeats among {@code effects}, and returns that list. */
  List<DetectorEffect> attach(List<DetectorEffect> effects, long nowNanos) {
    if (!supported || !(sparse || isDemanded() || !stamps.isEmpty())) {
      return effects;
    }
    for (int i = 0; i < effects.size(); i++) {
      if (effects.get(i) instanceof DetectorEffect.Send(MemberId to, Signal signal)
          && (signal instanceof Signal.Probe || signal instanceof Signal.Ack)
          && positions.containsKey(to)) {
        effects.set(
            i, new DetectorEffect.Send(to, new Signal.Relay(signal, sightings(to, nowNanos))));
      } else if (effects.get(i) instanceof DetectorEffect.SendRoutine(MemberId to, Signal signal)) {
        effects.set(
            i,
            new DetectorEffect.SendRoutine(to, new Signal.Relay(signal, sightings(to, nowNanos))));
      }
    }
    return effects;
  }

  private Sightings sightings(MemberId to, long nowNanos) {
    Stamp stamp = stamps.get(to);
    // Sends no ages without a recent timestamp of the peer: the two clocks may have drifted apart
    // by more than the lease's margin.
    if (stamp == null || nowNanos - stamp.ourNanos() > validNanos) {
      return new Sightings(digest, nowNanos, 0, unitMicros, NO_AGES);
    }
    sightSelf(nowNanos);
    long unitNanos = 1_000L * unitMicros;
    byte[] ages = new byte[seenNanos.length];
    for (int i = 0; i < ages.length; i++) {
      ages[i] = (byte) Math.min(Math.ceilDiv(nowNanos - seenNanos[i], unitNanos), Sightings.UNSEEN);
    }
    long baseNanos = stamp.theirNanos() + (nowNanos - stamp.ourNanos());
    return new Sightings(digest, nowNanos, baseNanos, unitMicros, ages);
  }

  private void renew(long nowNanos) {
    int quorum = demand.voters().size() / 2 + 1;
    if (voters.length < quorum) {
      return;
    }
    sightSelf(nowNanos);
    long[] ages = new long[voters.length];
    for (int i = 0; i < ages.length; i++) {
      ages[i] = nowNanos - seenNanos[voters[i]];
    }
    Arrays.sort(ages);
    long endNanos = nowNanos - ages[quorum - 1] + validNanos;
    untilNanos = endNanos - untilNanos > 0 ? endNanos : untilNanos;
    renewedNanos = nowNanos;
  }

  /* Finds each expected node in the view. Of two incarnations on one node, the later counts. */
  private void findVoters() {
    Set<Long> open = new HashSet<>(demand.voters());
    int[] found = new int[members.size()];
    int count = 0;
    for (int i = members.size() - 1; i >= 0; i--) {
      if (open.remove(members.get(i).node())) {
        found[count++] = i;
      }
    }
    voters = Arrays.copyOf(found, count);
  }

  private void sightSelf(long nowNanos) {
    Integer position = positions.get(self);
    if (position != null) {
      seenNanos[position] = nowNanos;
    }
  }

  private long unseenNanos(long nowNanos) {
    return nowNanos - Sightings.UNSEEN * 1_000L * unitMicros;
  }

  private boolean isDemanded() {
    return !demand.voters().isEmpty();
  }

  private static long earlier(long oneNanos, long otherNanos) {
    return oneNanos - otherNanos < 0 ? oneNanos : otherNanos;
  }
}
