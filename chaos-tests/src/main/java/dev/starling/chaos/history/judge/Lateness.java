package dev.starling.chaos.history.judge;

import java.util.List;

/** The times for which the machine kept a speaker or the lab's clients from running. */
public record Lateness(List<Delay> delays) {
  /** Some thread waited for {@code seconds} between two measurements. */
  public record Delay(double from, double to, double seconds) {}

  /** Copies the list. */
  public Lateness {
    delays = List.copyOf(delays);
  }

  /** The sum of the delays that may lie in the span. */
  public double within(double from, double to) {
    return delays.stream()
        .filter(each -> each.to > from && each.from < to)
        .mapToDouble(it -> Math.min(it.seconds, Math.min(it.to, to) - Math.max(it.from, from)))
        .sum();
  }

  /** The moment at which the speakers had been able to run for {@code seconds} since the start. */
  double deadline(double start, double seconds) {
    double deadline = start + seconds;
    for (Delay each : delays) {
      if (each.to > start && each.from < deadline) {
        deadline += Math.min(each.seconds, each.to - start);
      }
    }
    return deadline;
  }
}
