package dev.starling.chaos.history.script;

import java.util.List;

/**
 * Settings and a series of faults.
 *
 * @param name for the report and the folder of the logs
 * @param replay the options of {@code bin/soak} that run it again
 */
public record History(String name, String replay, Setup setup, List<Step> steps) {
  /** Copies the list. */
  public History {
    steps = List.copyOf(steps);
  }

  /** The same faults with other settings. */
  public History with(Setup other) {
    return new History(name, replay, other, steps);
  }
}
