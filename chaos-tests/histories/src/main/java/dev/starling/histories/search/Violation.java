package dev.starling.histories.search;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A finding of the simulation's judge or of the lab's.
 *
 * @param rule names the check, without the times that vary between two runs
 */
public record Violation(Harm harm, String rule, String text) {
  /** Returns the first of those with the most harm. */
  public static Optional<Violation> worst(List<Violation> all) {
    return all.stream().sorted(Comparator.comparing(Violation::harm).reversed()).findFirst();
  }

  /** Whether another run, with the findings {@code all}, has this finding too. */
  public boolean recursIn(List<Violation> all) {
    return all.stream().anyMatch(it -> it.harm == harm && it.rule.equals(rule));
  }
}
