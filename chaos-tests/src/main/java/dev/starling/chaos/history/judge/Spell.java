package dev.starling.chaos.history.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * A time during which samples met a condition.
 *
 * @param hosts those of its first sample
 */
record Spell(double from, double to, Set<String> hosts) {
  private static final double STEP_SECONDS = 0.25;

  /** Each spell lasts until the first sample that fails the condition, or the last sample. */
  static List<Spell> of(List<Sample> samples, Predicate<Set<String>> condition) {
    List<Spell> spells = new ArrayList<>();
    Sample first = null;
    for (Sample sample : samples) {
      boolean holds = condition.test(sample.hosts());
      if (holds && first == null) {
        first = sample;
      } else if (!holds && first != null) {
        spells.add(new Spell(first.at(), sample.at(), first.hosts()));
        first = null;
      }
    }
    if (first != null) {
      spells.add(new Spell(first.at(), samples.getLast().at(), first.hosts()));
    }
    return spells;
  }

  /** Each spell lasts while the condition holds again within {@code gapSeconds}. */
  static List<Spell> recurring(
      List<Sample> samples, Predicate<Set<String>> condition, double gapSeconds) {
    List<Spell> spells = new ArrayList<>();
    for (Sample sample : samples) {
      if (condition.test(sample.hosts())) {
        boolean continues = !spells.isEmpty() && sample.at() - spells.getLast().to <= gapSeconds;
        Spell start =
            continues ? spells.removeLast() : new Spell(sample.at(), sample.at(), sample.hosts());
        spells.add(new Spell(start.from, sample.at(), start.hosts));
      }
    }
    return spells;
  }

  /** Whether {@code test} accepts the start and end of some part that lasts {@code seconds}. */
  boolean hasPart(double seconds, BiPredicate<Double, Double> test) {
    for (double begin = from; begin + seconds <= to; begin += STEP_SECONDS) {
      if (test.test(begin, begin + seconds)) {
        return true;
      }
    }
    return false;
  }

  double seconds() {
    return to - from;
  }

  /** When it was, for a sentence. */
  String span() {
    return "from " + Seconds.text(from) + " to " + Seconds.text(to) + " s";
  }
}
