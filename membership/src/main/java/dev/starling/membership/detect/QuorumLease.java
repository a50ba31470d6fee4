package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import dev.starling.membership.ObserverRings;
import dev.starling.membership.Observers;
import dev.starling.membership.QuorumDemand;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/*
 * Why a quorum lease is safe. A sighting of member m at time t means: at t, m had installed no view
 * later than ours. Each member sights itself when it sends. Sightings pass only between members of
 * the same view, and stay true when we install a later one. Times only get earlier on the way: ages
 * are rounded up, and the sender counts them from a time that our clock has surely reached, which
 * is our last stamp plus the time since it read that stamp. Delay, loss and pauses therefore never
 * make a sighting younger.
 *
 * The lease lasts for less than TIMEOUTS timeouts from the time at which a majority of the expected
 * nodes was sighted. If a majority has installed a later view by time T, every majority contains a
 * member that cannot be sighted after T. So the lease has ended by T + TIMEOUTS timeouts.
 *
 * That holds while we stay in our view. In a new one the permit ends no later than it would have,
 * until a majority has confirmed that view as the successor of ours (core.cluster.ViewChain).
 *
 * What it does not cover: a clock that stops, and nodes that expect different sets of nodes.
 */

/**
 * Until when no majority can have replaced this member. The evidence travels with the heartbeats,
 * one byte for each member, so it costs no datagram.
 */
final class QuorumLease {
  private static final int UNITS_IN_TIMEOUT = 16;
  private static final byte[] NO_AGES = {};

  /** A neighbour's clock, and ours when we read it. */
  private record Stamp(long theirNanos, long ourNanos) {}

  private final MemberId self;
  private final long validNanos;
  private final long intervalNanos;
  private final int unitMicros;
  private final Map<MemberId, Stamp> stamps = new HashMap<>();
  private Map<MemberId, Integer> places = Map.of();
  private List<MemberId> members = List.of();
  private long[] seenNanos = {};
  private long sequence;
  private long digest;
  private boolean supported;
  private boolean sparse;

  private QuorumDemand demand = QuorumDemand.NONE;
  private int[] voters = {};
  private long untilNanos;
  private long renewedNanos;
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
   * Takes a view over, and keeps the sightings of the members that stay.
   *
   * @param permitNanos the end of the permit in the previous view
   */
  void viewInstalled(
      List<MemberId> view, long number, int observers, long permitNanos, long nowNanos) {
    long[] kept = new long[view.size()];
    Map<MemberId, Integer> next = new HashMap<>();
    digest = number;
    for (int i = 0; i < kept.length; i++) {
      MemberId member = view.get(i);
      Integer before = places.get(member);
      kept[i] = before == null ? unseenNanos(nowNanos) : seenNanos[before];
      next.put(member, i);
      digest = ObserverRings.mix(ObserverRings.mix(digest ^ member.node()) ^ member.incarnation());
    }
    members = view;
    places = next;
    seenNanos = kept;
    sequence = number;
    stamps.keySet().retainAll(next.keySet());
    supported = view.stream().allMatch(Observers::relays);
    sparse = view.size() - 1 > observers;
    capNanos = permitNanos == Long.MAX_VALUE ? nowNanos : permitNanos;
    findVoters();
  }

  /** Replaces the demand; {@code held} is whether the permit is held now. */
  void demand(QuorumDemand next, boolean held, long nowNanos) {
    if (!isDemanded() || !next.voters().equals(demand.voters())) {
      // The new majority gets half a lease to be sighted, within what the old one has granted.
      boolean bridged = held && (isDemanded() || next.inherited());
      long bridgeNanos = nowNanos + validNanos / 2;
      untilNanos =
          !bridged ? nowNanos : isDemanded() ? earlier(untilNanos, bridgeNanos) : bridgeNanos;
    }
    demand = next;
    findVoters();
    renew(nowNanos);
  }

  /** Returns the earlier of {@code permitNanos} and the end of a lease that is demanded. */
  long limit(long permitNanos) {
    if (!isDemanded()) {
      return permitNanos;
    }
    long end = demand.confirmedView() == sequence ? untilNanos : earlier(untilNanos, capNanos);
    return permitNanos == Long.MAX_VALUE ? end : earlier(permitNanos, end);
  }

  /** Merges the sightings of a member of the same view into ours. */
  void heard(MemberId from, Sightings theirs, long nowNanos) {
    if (!places.containsKey(from)) {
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
  List<Effect> attach(List<Effect> effects, long nowNanos) {
    if (!supported || !(sparse || isDemanded() || !stamps.isEmpty())) {
      return effects;
    }
    for (int i = 0; i < effects.size(); i++) {
      if (effects.get(i) instanceof Effect.Send(MemberId to, Signal signal)
          && (signal instanceof Signal.Probe || signal instanceof Signal.Ack)
          && places.containsKey(to)) {
        effects.set(i, new Effect.Send(to, new Signal.Relay(signal, sightings(to, nowNanos))));
      }
    }
    return effects;
  }

  private Sightings sightings(MemberId to, long nowNanos) {
    Stamp stamp = stamps.get(to);
    // The margin covers the drift of two clocks for a short time only.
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
    int majority = demand.voters().size() / 2 + 1;
    if (voters.length < majority) {
      return;
    }
    sightSelf(nowNanos);
    long[] ages = new long[voters.length];
    for (int i = 0; i < ages.length; i++) {
      ages[i] = nowNanos - seenNanos[voters[i]];
    }
    Arrays.sort(ages);
    long endNanos = nowNanos - ages[majority - 1] + validNanos;
    untilNanos = endNanos - untilNanos > 0 ? endNanos : untilNanos;
    renewedNanos = nowNanos;
  }

  /* Of two members on one node, the younger one votes. */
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
    Integer place = places.get(self);
    if (place != null) {
      seenNanos[place] = nowNanos;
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
