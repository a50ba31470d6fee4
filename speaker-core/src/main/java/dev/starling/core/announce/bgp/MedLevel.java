package dev.starling.core.announce.bgp;

import dev.starling.core.step.time.Instants;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Decides the MED of this node's routes, for fast withdrawal. All members announce with one MED,
 * the <i>level</i>, and a router prefers the lowest.
 *
 * <p>Suppose that n1 loses its power. It cannot withdraw its routes, so without BFD the router
 * sends it traffic for the whole hold time. n2 and n3 therefore lower the level to one below n1's
 * last, and the router prefers their routes. Only a side with a quorum, or the survivor of a pair,
 * may do so, because a minority would attract all traffic.
 *
 * <p>A member first declares a new level, and uses it when its peers have acknowledged, or after 50
 * ms. Otherwise n2 could die with a level that no survivor knows, and n3 would not undercut it
 * ({@code FastWithdrawalSimTest.aNodeThatDiesAsItLowersItsMedIsDisplacedToo}).
 *
 * <p>A route without a MED beats every level. So the members send no MED while one of them lacks
 * the setting, or while a router may still have such a route of a dead node. See {@code
 * MedLevelTest}.
 */
final class MedLevel {
  /** At one death a second this lasts 126 years. */
  static final long FIRST = 4_000_000_000L;

  /** How long a new level waits for acknowledgements; a second dead node never sends one. */
  static final long ACKNOWLEDGE_NANOS = 50_000_000L;

  /** Outlasts the usual hold time of 180 s plus the graceful restart time of 120 s. */
  static final long PAUSE_NANOS = 300_000_000_000L;

  /** The last level of each dead node that this one has not undercut yet. */
  private final Map<String, Long> toUndercut = new HashMap<>();

  /** Until when a router may have routes without a MED, by dead node. */
  private final SortedMap<String, Long> pausedUntil = new TreeMap<>();

  private long declared = FIRST;
  private long used = FIRST;
  private long useNanos = Instants.NEVER;
  private long pauseEndNanos = Instants.NEVER;
  private long reportsRevision = -1;
  private List<String> waitingFor = List.of();
  private boolean enabled;

  /** Records deaths. Call it before {@link #update}, which forgets what held when they occurred. */
  void died(SortedMap<String, RouteReport> dead, long nowNanos) {
    boolean hadMed = med() != 0;
    dead.forEach(
        (node, last) -> {
          if (last.hasPeers() && last.level() != 0) {
            toUndercut.put(node, last.level());
          }
          // While the group waited, the dead node sent no MED, and any level would lose to it.
          if (!hadMed || last.blocksLevels()) {
            pausedUntil.put(node, nowNanos + PAUSE_NANOS);
            pauseEndNanos = nowNanos;
          }
        });
  }

  /**
   * Derives the level to declare and the level to use.
   *
   * @param mayLower whether this side is the one that may displace the others
   * @param acknowledged tests whether the members know the level that was declared last
   */
  void update(
      boolean wanted,
      PeerReports peers,
      boolean mayLower,
      BooleanSupplier acknowledged,
      long nowNanos) {
    enabled = wanted;
    if (useNanos != Instants.NEVER
        && (acknowledged.getAsBoolean() || Instants.hasCome(useNanos, nowNanos))) {
      use();
    }
    long next = declared;
    if (reportsRevision != peers.revision() || Instants.hasCome(pauseEndNanos, nowNanos)) {
      reportsRevision = peers.revision();
      next = peers.lowestLevel(next);
      toUndercut.keySet().removeIf(peers::isMember);
      updateWaiting(peers, nowNanos);
    }
    if (mayLower) {
      for (long level : toUndercut.values()) {
        next = Math.min(next, Math.max(1, level - 1));
      }
      toUndercut.clear();
    }
    if (next != declared) {
      declared = next;
      useNanos = nowNanos + ACKNOWLEDGE_NANOS;
    }
  }

  /** Uses the declared level at once, for a speaker that has no peer to tell. */
  void use() {
    used = declared;
    useNanos = Instants.NEVER;
  }

  private void updateWaiting(PeerReports peers, long nowNanos) {
    pausedUntil
        .entrySet()
        .removeIf(
            each -> peers.isMember(each.getKey()) || Instants.hasCome(each.getValue(), nowNanos));
    pauseEndNanos = pausedUntil.values().stream().reduce(Instants.NEVER, Instants::earlier);
    SortedSet<String> all = peers.blockers();
    all.addAll(pausedUntil.keySet());
    waitingFor = List.copyOf(all);
  }

  /** Returns the level for the peers; 0 without the setting. */
  long declared() {
    return enabled ? declared : 0;
  }

  boolean isPaused() {
    return !pausedUntil.isEmpty();
  }

  /** Returns the MED for the routers; 0 for none. */
  long med() {
    return state() == BgpStatus.FastWithdrawal.ACTIVE ? used : 0;
  }

  BgpStatus.FastWithdrawal state() {
    if (!enabled) {
      return BgpStatus.FastWithdrawal.OFF;
    }
    return waitingFor.isEmpty()
        ? BgpStatus.FastWithdrawal.ACTIVE
        : BgpStatus.FastWithdrawal.WAITING;
  }

  List<String> waitingFor() {
    return enabled ? waitingFor : List.of();
  }

  long deadlineNanos() {
    return Instants.earlier(useNanos, pauseEndNanos);
  }
}
