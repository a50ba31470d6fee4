package dev.starling.chaos.history.judge;

import dev.starling.chaos.history.judge.Finding.Rule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Applies all rules to a history that has ended. */
public final class Judge {
  private Judge() {}

  /** The findings in the order of time, and how often each excuse prevented one. */
  public record Ruling(List<Finding> findings, ExcuseTable excuses) {}

  /** Judges a history. */
  public static Ruling rule(Observations seen) {
    Excuses excuses = new Excuses(seen);
    List<Finding> found = new ArrayList<>(PrimaryRules.check(seen, excuses));
    found.addAll(MoveRules.check(seen, excuses));
    found.addAll(ClientRules.check(seen, excuses));
    Calm.flaw(seen, excuses)
        .map(flaw -> new Finding(Rule.NOT_HEALED, seen.end(), flaw, Calm.harm(seen)))
        .ifPresent(found::add);
    seen.crashes().forEach(crash -> found.add(new Finding(Rule.CRASH, seen.end(), crash)));
    found.sort(Comparator.comparingDouble(Finding::at));
    return new Ruling(found, excuses.table());
  }
}
