package dev.starling.speaker.report.node;

import dev.starling.core.step.problems.Problem;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A source of the {@link ProblemMonitor}.
 *
 * @param problems returns the problems that hold now, most important first; only the monitor's
 *     thread calls it
 * @param quiet whether there is no problem, and nothing that time alone would turn into one; the
 *     watchdog's thread calls it, so it must only read what other threads have published
 */
public record ProblemSource(Supplier<List<Problem>> problems, BooleanSupplier quiet) {
  /** Returns a source whose producer publishes finished problems, which any thread may read. */
  public static ProblemSource published(Supplier<List<Problem>> problems) {
    return new ProblemSource(problems, () -> problems.get().isEmpty());
  }
}
