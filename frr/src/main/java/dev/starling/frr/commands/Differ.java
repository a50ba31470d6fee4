package dev.starling.frr.commands;

import dev.starling.frr.model.Routing;
import java.util.List;
import java.util.function.Predicate;

/** Knows the configuration of one daemon that started empty, and what it still lacks. */
public interface Differ {
  /**
   * Returns the most urgent steps; none if nothing that is allowed remains. The caller runs them in
   * order, may stop after any of them, and asks again.
   *
   * @param allowed whether a step may be tried now
   */
  List<Step> next(Routing desired, Predicate<Step> allowed);

  /** Returns which parts of the last desired state have no commands, and why. */
  List<String> omissions();
}
