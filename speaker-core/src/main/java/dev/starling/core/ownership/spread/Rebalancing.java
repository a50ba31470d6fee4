package dev.starling.core.ownership.spread;

import dev.starling.core.ownership.PlannedMoves;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides when this node takes IPs from live owners, for the even spread.
 *
 * <p>Suppose that n3 returns after a failure, and has no IP. It takes some from the fullest nodes,
 * or the spread would stay uneven for good. Each such move disturbs clients, so two reviews in a
 * row must choose it, and it waits at least 3 s and the failback time.
 *
 * <p>From a node that is a candidate for other IPs than this one, it takes only IPs that it has
 * missed out on. Otherwise a new service, or a failure, that only some nodes can serve would move
 * unrelated IPs. SpreadSimTest shows both.
 */
final class Rebalancing {
  /** The least wait: by then all members have seen the same plan. */
  private static final Duration CALM = Duration.ofNanos(PlannedMoves.PLAN_SKEW_NANOS);

  private final Set<ServiceIp> missed = new HashSet<>();
  private boolean missedAll = true;
  private Set<ServiceIp> proposed = Set.of();
  private long sinceNanos = Instants.NEVER;

  /** Sets whether this node is new to the spread, and may take any IP. */
  void restart(boolean asNew) {
    pause();
    missed.clear();
    missedAll = asNew;
  }

  void lost(ServiceIp ip) {
    missed.add(ip);
  }

  void retain(Set<ServiceIp> planned) {
    missed.retainAll(planned);
  }

  void pause() {
    proposed = Set.of();
    sinceNanos = Instants.NEVER;
  }

  boolean isWaiting() {
    return sinceNanos != Instants.NEVER;
  }

  /** Returns the units to take now. Two reviews in a row must have chosen each. */
  List<Unit> review(
      Distribution all, int self, PlacementRules rules, Predicate<Unit> usable, long nowNanos) {
    List<Unit> moves = propose(all, self, rules).stream().filter(usable).toList();
    if (moves.isEmpty() && (missedAll || !missed.isEmpty())) {
      missed.clear();
      missedAll = false;
      // The first plan may count on moves that other nodes have no cause for.
      moves = propose(all, self, rules).stream().filter(usable).toList();
    }
    if (moves.isEmpty()) {
      pause();
    } else {
      sinceNanos = Instants.earlier(sinceNanos, nowNanos);
    }
    for (Unit unit : all.units) {
      if (unit.owner != Unit.NONE && !Candidates.has(unit.candidates.eventual, self)) {
        missed.add(unit.ip());
      }
    }
    List<Unit> due = new ArrayList<>();
    for (Unit unit : moves) {
      long waitNanos = Math.max(CALM.toNanos(), failback(unit, rules).toNanos());
      if (proposed.contains(unit.ip())
          && nowNanos - sinceNanos >= waitNanos
          && Candidates.has(unit.candidates.best, self)) {
        due.add(unit);
      }
    }
    proposed = moves.stream().map(Unit::ip).collect(Collectors.toSet());
    return due;
  }

  private List<Unit> propose(Distribution all, int self, PlacementRules rules) {
    int[] loads = all.loads();
    if (Arrays.stream(loads).noneMatch(load -> load > loads[self] + 1)) {
      return List.of();
    }
    List<Unit> movable =
        all.units.stream()
            .filter(unit -> Candidates.has(unit.candidates.eventual, unit.owner))
            .filter(unit -> !failback(unit, rules).equals(Preference.NEVER))
            .toList();
    int[] groups = all.candidacyGroups();
    Balancer.Rule rule =
        (unit, from, to) ->
            groups[from] == groups[to]
                || (groups[to] == groups[self] && (missedAll || missed.contains(unit.ip())));
    List<Unit> moves = new ArrayList<>();
    for (Unit unit : Balancer.rebalance(all, movable, rule, self)) {
      // Each move must help without those of other nodes, or two nodes could trade an IP for ever.
      if (loads[unit.owner] > loads[self] + 1) {
        loads[unit.owner]--;
        loads[self]++;
        moves.add(unit);
      }
    }
    return moves;
  }

  private static Duration failback(Unit unit, PlacementRules rules) {
    return rules.failback(unit.ranking.service().name());
  }
}
