package dev.starling.core.ownership.spread;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Assigns IPs to the nodes with the least load, for the even spread: new IPs, IPs that move to an
 * emptier node, and the standby of each IP. A <i>unit</i> is an IP with those that must share its
 * owner, and a node's load is its number of units.
 *
 * <p>Every member runs this on the same declarations, and takes only what it gives to that member
 * itself. Ties go to the lowest index, so that members which have seen only a part of the result
 * compute the same rest. Otherwise n1 and n2 would both take one IP, and leave another.
 * BalancerTest covers it.
 */
final class Balancer {
  /** Whether a unit may move between two nodes. */
  interface Rule {
    boolean allows(Unit unit, int from, int to);
  }

  private static final Comparator<Unit> NEWEST_FIRST =
      Comparator.comparingInt(unit -> -unit.generation);

  /** An empty node would stand by for nearly every IP, which no message can hold. */
  private static final int EXTRA_STANDBYS_MAX = 500;

  private final int[] loads;
  private final Function<Unit, int[]> tiers;
  private final Rule rule;
  private final List<Deque<Unit>> movable = new ArrayList<>();
  private final Map<Unit, Integer> targets = new LinkedHashMap<>();

  private Balancer(int[] loads, Function<Unit, int[]> tiers, Rule rule) {
    this.loads = loads;
    this.tiers = tiers;
    this.rule = rule;
    for (int i = 0; i < loads.length; i++) {
      movable.add(new ArrayDeque<>(2));
    }
  }

  /** Returns those of the new {@code units} that go to {@code self}. */
  static List<Unit> place(Distribution all, List<Unit> units, int self) {
    var balancer = new Balancer(all.loads(), unit -> unit.candidates.best, (_, _, _) -> true);
    balancer.add(units);
    return balancer.assignedTo(self);
  }

  /** Returns those of {@code units} that move from their owners to {@code self}. */
  static List<Unit> rebalance(Distribution all, List<Unit> units, Rule rule, int self) {
    var balancer = new Balancer(all.loads(), unit -> unit.candidates.takers, rule);
    // The newest IPs have come from a failed node or a new service, and have few connections.
    units.stream().sorted(NEWEST_FIRST).forEach(unit -> balancer.movable.get(unit.owner).add(unit));
    balancer.level();
    return balancer.assignedTo(self);
  }

  /** Returns the units that {@code self} takes if their owners fail, one owner at a time. */
  static List<Unit> standby(Distribution all, int self) {
    int[] loads = all.loads();
    int median = Arrays.stream(loads).sorted().toArray()[loads.length / 2];
    int floor = median - Math.max(2, EXTRA_STANDBYS_MAX / loads.length);
    Arrays.setAll(loads, node -> Math.max(loads[node], floor));
    List<Unit> own = new ArrayList<>();
    all.units.stream()
        .filter(unit -> unit.owner != Unit.NONE && unit.owner != self)
        .collect(Collectors.groupingBy(unit -> unit.owner))
        .forEach(
            (owner, units) -> own.addAll(without(owner, units, loads.clone()).assignedTo(self)));
    return own;
  }

  private static Balancer without(int owner, List<Unit> units, int[] loads) {
    var balancer =
        new Balancer(loads, unit -> unit.candidates.successorsOf(owner), (_, _, to) -> to != owner);
    List<Unit> open = new ArrayList<>();
    for (Unit unit : units) {
      // A standby stays if it can, because each change is a message to all members.
      if (unit.standby != owner && Candidates.has(balancer.tiers.apply(unit), unit.standby)) {
        balancer.assign(unit, unit.standby);
        balancer.movable.get(unit.standby).add(unit);
      } else {
        open.add(unit);
      }
    }
    balancer.add(open);
    balancer.level();
    return balancer;
  }

  private void add(List<Unit> units) {
    List<Unit> sorted = new ArrayList<>(units);
    sorted.sort(Comparator.comparingInt(unit -> tiers.apply(unit).length));
    for (Unit unit : sorted) {
      assign(unit, lightest(unit, Unit.NONE, Integer.MAX_VALUE));
    }
  }

  /** Looks at each movable unit once, always from the node with the most load. */
  private void level() {
    Queue<Integer> donors =
        new PriorityQueue<>(
            Comparator.<Integer>comparingInt(node -> -loads[node])
                .thenComparing(node -> movable.get(node).getFirst(), NEWEST_FIRST)
                .thenComparingInt(node -> node));
    int least = Integer.MAX_VALUE;
    for (int load : loads) {
      least = Math.min(least, load);
    }
    for (int node = 0; node < loads.length; node++) {
      if (loads[node] > least + 1 && !movable.get(node).isEmpty()) {
        donors.add(node);
      }
    }
    while (!donors.isEmpty()) {
      int from = donors.remove();
      int to = moveOne(from);
      // A node that gains is left to the next round, when its load is known.
      if (to != Unit.NONE) {
        donors.remove(to);
        loads[from]--;
        loads[to]++;
      }
      if (!movable.get(from).isEmpty()) {
        donors.add(from);
      }
    }
  }

  private int moveOne(int from) {
    while (!movable.get(from).isEmpty()) {
      Unit unit = movable.get(from).remove();
      int to = lightest(unit, from, loads[from] - 1);
      if (to != Unit.NONE) {
        targets.put(unit, to);
        return to;
      }
    }
    return Unit.NONE;
  }

  private int lightest(Unit unit, int from, int below) {
    int found = Unit.NONE;
    int least = below;
    for (int node : tiers.apply(unit)) {
      if (loads[node] < least && rule.allows(unit, from, node)) {
        found = node;
        least = loads[node];
      }
    }
    return found;
  }

  private void assign(Unit unit, int node) {
    if (node != Unit.NONE) {
      targets.put(unit, node);
      loads[node]++;
    }
  }

  private List<Unit> assignedTo(int node) {
    return targets.entrySet().stream()
        .filter(it -> it.getValue() == node)
        .map(Map.Entry::getKey)
        .toList();
  }
}
