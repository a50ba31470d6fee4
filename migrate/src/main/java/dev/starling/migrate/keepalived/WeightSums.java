package dev.starling.migrate.keepalived;

import dev.starling.core.ownership.placement.ServiceHealth;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/** What each combination of failing checks costs one host, in Starling and in keepalived. */
final class WeightSums {
  private record Range(int low, int high) {
    Range join(Range other) {
      return new Range(Math.min(low, other.low), Math.max(high, other.high));
    }
  }

  private final IntUnaryOperator priority;

  /** By Starling's sum: what keepalived takes off the priority. */
  private final SortedMap<Integer, Range> losses = new TreeMap<>(Map.of(0, new Range(0, 0)));

  /** {@code priority} returns keepalived's priority after a loss. */
  WeightSums(IntUnaryOperator priority) {
    this.priority = priority;
  }

  /** Adds a check with its {@code weight} in Starling and its {@code loss} in keepalived. */
  void add(int weight, int loss) {
    new TreeMap<>(losses)
        .forEach(
            (sum, range) ->
                losses.merge(
                    Math.min(sum + weight, ServiceHealth.FULL_WEIGHT),
                    new Range(range.low + loss, range.high + loss),
                    Range::join));
  }

  /** Whether both products let the less preferred host take over in the same cases. */
  boolean agreesOn(WeightSums lessPreferred) {
    Map<Integer, Range> others = lessPreferred.priorities();
    for (Map.Entry<Integer, Range> own : priorities().entrySet()) {
      for (Map.Entry<Integer, Range> other : others.entrySet()) {
        boolean moves = other.getKey() < own.getKey();
        if (moves
            ? own.getValue().high >= other.getValue().low
            : own.getValue().low < other.getValue().high) {
          return false;
        }
      }
    }
    return true;
  }

  private Map<Integer, Range> priorities() {
    Map<Integer, Range> all = new TreeMap<>(losses);
    all.replaceAll(
        (_, loss) -> new Range(priority.applyAsInt(loss.high), priority.applyAsInt(loss.low)));
    return all;
  }
}
