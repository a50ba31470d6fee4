package dev.starling.sim;

import dev.starling.histories.seeds.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Runs simulated histories on all processors, each from one of the {@link Seeds}. */
final class Histories {
  private static final int FAILURES_MAX = 10;

  private Histories() {}

  private record Failure(long seed, String text) {}

  /**
   * Runs {@code count} histories, and returns the first failure with the seeds of the next ones.
   */
  static Optional<String> firstFailure(int count, LongConsumer history) {
    List<Failure> failures =
        Seeds.first(count)
            .parallel()
            .mapToObj(seed -> failureOf(seed, history))
            .flatMap(Optional::stream)
            .limit(FAILURES_MAX)
            .toList();
    List<Long> next = failures.stream().skip(1).map(Failure::seed).toList();
    String others = next.isEmpty() ? "" : " (the seeds " + next + " fail too)";
    return failures.stream()
        .findFirst()
        .map(first -> "replay with -Dseed=" + first.seed + others + ": " + first.text);
  }

  private static Optional<Failure> failureOf(long seed, LongConsumer history) {
    try {
      history.accept(seed);
      return Optional.empty();
    } catch (AssertionError | RuntimeException e) {
      String where = e instanceof AssertionError ? "" : " at " + Arrays.toString(e.getStackTrace());
      return Optional.of(new Failure(seed, e.getMessage() + where));
    }
  }
}
