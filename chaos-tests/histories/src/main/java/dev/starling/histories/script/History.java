package dev.starling.histories.script;

import java.util.List;

/**
 * Settings and a series of faults.
 *
 * @param name for the report and the folder of the logs
 * @param replay the options of {@code bin/soak} that run it again
 * @param expected its known failures in the lab
 */
public record History(
    String name, String replay, Setup setup, List<Step> steps, Pace pace, List<Expected> expected) {
  /** Copies the lists. */
  public History {
    steps = List.copyOf(steps);
    expected = List.copyOf(expected);
  }

  /** A history of queued faults that must pass. */
  public History(String name, String replay, Setup setup, List<Step> steps) {
    this(name, replay, setup, steps, Pace.QUEUED, List.of());
  }

  /** The same faults with other settings. */
  public History with(Setup other) {
    return new History(name, replay, other, steps, pace, expected);
  }
}
