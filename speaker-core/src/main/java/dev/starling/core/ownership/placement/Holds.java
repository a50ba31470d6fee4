package dev.starling.core.ownership.placement;

import dev.starling.core.ownership.placement.Seniority.Level;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The IPs with a failback time that this node served last. It declares them as its <i>holds</i>.
 *
 * <p>Suppose that the preferred n1 fails, and n2 takes its IP. When n1 returns, it must leave the
 * IP to n2 until its failback time has passed, or for good with {@code failback: never}. The
 * ranking has no memory, so n2's hold is what tells all members that n2 has the IP. Without it, the
 * IP would return to n1 at once.
 *
 * <p>A hold lasts through a lost lease, a lost quorum, settling and a merge, or any short outage
 * would return the IP too. It ends only when another node has served the IP. After a partition both
 * n1 and n2 may hold one IP. They then compare their {@link Seniority}, and the junior gives its
 * hold up. PlacementSimTest and the script {@code switch-pause} show holds.
 */
final class Holds {
  /** How long a hold outlasts a move to a node that declares none. */
  static final long GRACE_NANOS = 3_000_000_000L;

  /**
   * A peer's description of a merged view can arrive just before that view, and ends the quorum. A
   * side that has really lost its quorum merges later than this.
   */
  private static final long VIEW_SKEW_NANOS = 100_000_000L;

  /** What a member declares. */
  record Peer(SortedSet<ServiceIp> held, Seniority seniority, boolean settled) {}

  /**
   * The result of the election. Each test takes the first IP of a service.
   *
   * @param moved tests whether another node is the owner
   * @param inherited tests whether this node's previous speaker was the owner
   */
  record Election(
      Predicate<ServiceIp> owned, Predicate<ServiceIp> moved, Predicate<ServiceIp> inherited) {}

  /** The hold of one service, which all its IPs share. */
  private static final class Hold {
    /** What the peers compare. It stays fixed while a merge is resolved. */
    Level declared = Level.CONFIRMED;

    boolean inherited;
    boolean unbroken;
    boolean takenOver;

    /** Since when the node has not served the IPs; never while it does. */
    long idleNanos = Instants.NEVER;

    long endNanos = Instants.NEVER;

    /** A senior peer holds the IPs, and this node serves them only until that peer has settled. */
    boolean outranked;
  }

  private Map<ServiceIp, Hold> byIp = new HashMap<>();
  private ServingState state = ServingState.STARTING;
  private List<Peer> peers = List.of();
  private boolean peersHaveSettled;
  private long quorumLostNanos = Instants.NEVER;
  private boolean hadQuorum;
  private int clock;
  private int generation;
  private Seniority seniority = Seniority.UNDECLARED;
  private @Nullable List<Byte> field;
  private long deadlineNanos = Instants.NEVER;

  /** Takes the circumstances for the next update, and returns whether they are new. */
  boolean follow(ServingState next) {
    boolean changed = !next.equals(state);
    state = next;
    return changed;
  }

  /**
   * Takes the members' declarations for the next update, and returns whether they are new.
   *
   * @param allSettled whether every member has settled and declared its holds
   */
  boolean observe(List<Peer> members, boolean allSettled) {
    boolean changed = allSettled != peersHaveSettled || !members.equals(peers);
    peers = members;
    peersHaveSettled = allSettled;
    members.forEach(peer -> clock = Math.max(clock, peer.seniority.generation()));
    return changed;
  }

  /** Ends the holds on all other IPs. The next update holds those again that this node serves. */
  void retain(Set<ServiceIp> ips) {
    byIp.keySet().retainAll(ips);
  }

  /**
   * Ends the hold of the IP's service at the next update, unless this node serves again by then.
   */
  boolean end(ServiceIp ip) {
    Hold hold = byIp.get(ip);
    if (hold == null || hold.takenOver) {
      return false;
    }
    hold.takenOver = true;
    return true;
  }

  /**
   * Counts the IP as not served from now on, although a merge may be under way. Otherwise the hold
   * would take it back from a peer that this node has just let claim it.
   */
  void interrupt(ServiceIp ip, long nowNanos) {
    Hold hold = byIp.get(ip);
    if (hold != null) {
      hold.idleNanos = Instants.earlier(hold.idleNanos, nowNanos);
    }
  }

  /** Fixes the level of each hold as it was before this merge. */
  void merged(long nowNanos) {
    boolean quorum =
        state.quorum()
            || (quorumLostNanos != Instants.NEVER && nowNanos - quorumLostNanos < VIEW_SKEW_NANOS);
    byIp.values().forEach(hold -> hold.declared = levelOf(hold, quorum));
  }

  private static Level levelOf(Hold hold, boolean quorum) {
    if (hold.inherited) {
      return Level.UNCONFIRMED;
    }
    if (hold.idleNanos != Instants.NEVER) {
      return Level.DORMANT;
    }
    if (quorum) {
      return Level.CONFIRMED;
    }
    return hold.unbroken ? Level.UNBROKEN : Level.UNCONFIRMED;
  }

  /**
   * Follows the election, and returns the held IPs.
   *
   * @param leaders for each IP with a failback time, the first IP of those that share its owner
   */
  SortedSet<ServiceIp> update(Map<ServiceIp, ServiceIp> leaders, Election election, long nowNanos) {
    quorumLostNanos = hadQuorum && !state.quorum() ? nowNanos : quorumLostNanos;
    hadQuorum = state.quorum();
    Map<ServiceIp, List<ServiceIp>> services = new HashMap<>();
    leaders.forEach(
        (ip, leader) -> {
          if (byIp.containsKey(ip)
              || election.owned.test(leader)
              || election.inherited.test(leader)) {
            services.computeIfAbsent(leader, _ -> new ArrayList<>(1)).add(ip);
          }
        });
    Map<ServiceIp, Hold> byLeader = new HashMap<>();
    deadlineNanos = Instants.NEVER;
    services.forEach(
        (leader, ips) -> byLeader.compute(leader, (_, _) -> next(leader, ips, election, nowNanos)));
    byIp = new HashMap<>();
    leaders.forEach((ip, leader) -> byIp.compute(ip, (_, _) -> byLeader.get(leader)));
    declare();
    // The verdict uses the declared levels, so that the two rivals reach the same one.
    byLeader.forEach(
        (leader, hold) -> {
          if (!hold.outranked && isOutranked(hold, services.getOrDefault(leader, List.of()))) {
            hold.outranked = true;
            hold.endNanos = nowNanos + GRACE_NANOS;
          }
          deadlineNanos = Instants.earlier(deadlineNanos, hold.endNanos);
        });
    SortedSet<ServiceIp> held = new TreeSet<>();
    byIp.forEach(
        (ip, hold) -> {
          if (!hold.outranked) {
            held.add(ip);
          }
        });
    field = held.isEmpty() ? null : seniority.encode();
    return held;
  }

  private @Nullable Hold next(
      ServiceIp leader, List<ServiceIp> ips, Election election, long nowNanos) {
    boolean owned = election.owned.test(leader);
    boolean serves = owned && state.leased() && !state.provisional().contains(leader);
    boolean inherited = !owned && election.inherited.test(leader);
    Hold hold = null;
    for (int i = 0; hold == null && i < ips.size(); i++) {
      hold = byIp.get(ips.get(i));
    }
    hold = hold != null && hold.takenOver ? null : hold;
    if (hold != null && hold.outranked) {
      if ((owned || inherited) && !Instants.hasCome(hold.endNanos, nowNanos)) {
        return hold;
      }
      hold = null;
    }
    if (hold == null) {
      if (!serves && !inherited) {
        return null;
      }
      hold = begin(inherited);
    }
    hold.inherited = inherited;
    followService(hold, serves, nowNanos);
    if (serves && hold.declared != Level.CONFIRMED && isUndisputed(ips)) {
      hold.declared = Level.CONFIRMED;
      advanceGeneration();
    }
    boolean moved = !owned && !inherited && state.settled() && election.moved.test(leader);
    hold.endNanos =
        moved ? Instants.earlier(hold.endNanos, nowNanos + GRACE_NANOS) : Instants.NEVER;
    boolean over =
        Instants.hasCome(hold.endNanos, nowNanos) || (!owned && isHeldByAnEqual(ips, hold));
    return over ? null : hold;
  }

  private Hold begin(boolean inherited) {
    var hold = new Hold();
    if (inherited) {
      hold.declared = Level.UNCONFIRMED;
    } else {
      advanceGeneration();
    }
    return hold;
  }

  /** The IPs that a node takes together share one generation. */
  private void advanceGeneration() {
    generation = Math.max(generation, Math.min(clock, Integer.MAX_VALUE - 1) + 1);
  }

  private void followService(Hold hold, boolean serves, long nowNanos) {
    if (serves) {
      // After this time the node has run onRelease.
      boolean wasReleased =
          hold.idleNanos != Instants.NEVER && nowNanos - hold.idleNanos >= Delays.RECLAIM_NANOS;
      hold.unbroken = state.quorum() || (hold.unbroken && !wasReleased);
      hold.idleNanos = Instants.NEVER;
    } else if (!state.merging() || !state.leased()) {
      hold.idleNanos = Instants.earlier(hold.idleNanos, nowNanos);
    }
    hold.unbroken &= !state.cutOff();
  }

  private boolean isUndisputed(List<ServiceIp> ips) {
    return peersHaveSettled && state.settled() && !anyRival(ips, (_, _) -> true);
  }

  private boolean isOutranked(Hold hold, List<ServiceIp> ips) {
    return hold.declared != Level.CONFIRMED
        && anyRival(ips, (peer, ip) -> peer.seniority.outranks(seniority, ip));
  }

  /** An ordinary move, or a tie after a merge: the election has chosen the other holder. */
  private boolean isHeldByAnEqual(List<ServiceIp> ips, Hold hold) {
    return hold.declared == Level.CONFIRMED
        && anyRival(
            ips, (peer, ip) -> peer.settled && peer.seniority.levelOf(ip) == Level.CONFIRMED);
  }

  private boolean anyRival(List<ServiceIp> ips, BiPredicate<Peer, ServiceIp> test) {
    for (Peer peer : peers) {
      for (ServiceIp ip : ips) {
        if (peer.held.contains(ip) && test.test(peer, ip)) {
          return true;
        }
      }
    }
    return false;
  }

  private void declare() {
    SortedMap<ServiceIp, Level> levels = new TreeMap<>();
    if (byIp.values().stream().anyMatch(hold -> hold.declared != Level.CONFIRMED)) {
      byIp.forEach((ip, hold) -> levels.put(ip, hold.declared));
    }
    seniority = Seniority.of(generation, levels);
  }

  /** Whether {@code peer} holds the IP too, and is about to give that hold up. */
  boolean outranks(Peer peer, ServiceIp ip) {
    Hold hold = byIp.get(ip);
    return hold != null
        && !hold.outranked
        && peer.held.contains(ip)
        && seniority.outranks(peer.seniority, ip);
  }

  /** Returns the seniority as a field of the description; null without holds. */
  @Nullable List<Byte> field() {
    return field;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }
}
