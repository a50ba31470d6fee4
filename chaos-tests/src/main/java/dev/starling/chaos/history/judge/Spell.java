package dev.starling.chaos.history.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Consecutive samples that meet a condition.
 *
 * @param before the sample before them, or else their first
 * @param after the sample after them, or else their last
 */
record Spell(Sample before, List<Sample> samples, Sample after) {
  static List<Spell> of(List<Sample> all, Predicate<Set<String>> condition) {
    List<Spell> spells = new ArrayList<>();
    int first = 0;
    for (int i = 0; i <= all.size(); i++) {
      if (i == all.size() || !condition.test(all.get(i).hosts())) {
        if (first < i) {
          Sample after = all.get(Math.min(i, all.size() - 1));
          spells.add(new Spell(all.get(Math.max(0, first - 1)), all.subList(first, i), after));
        }
        first = i + 1;
      }
    }
    return spells;
  }

  double from() {
    return samples.getFirst().at();
  }

  double to() {
    return after.at();
  }

  /** The hosts of all its samples. */
  Set<String> hosts() {
    Set<String> hosts = new TreeSet<>();
    samples.forEach(each -> hosts.addAll(each.hosts()));
    return hosts;
  }

  /** The time from one of its samples to the next. */
  double secondsOf(int index) {
    return (index + 1 < samples.size() ? samples.get(index + 1) : after).at()
        - samples.get(index).at();
  }
}
