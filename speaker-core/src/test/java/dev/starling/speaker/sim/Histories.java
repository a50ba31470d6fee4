package dev.starling.speaker.sim;

import dev.starling.chaos.seeds.Seeds;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Runs simulated histories on all processors, each from one of the {@link Seeds}. */
final class Histories {
  private Histories() {}

  /** Runs {@code count} histories; what the first that fails says, after its seed. */
  static Optional<String> firstFailure(int count, LongConsumer history) {
    return Seeds.first(count)
        .parallel()
        .mapToObj(seed -> failureOf(seed, history))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<String> failureOf(long seed, LongConsumer history) {
    try {
      history.accept(seed);
      return Optional.empty();
    } catch (AssertionError | RuntimeException e) {
      String where = e instanceof AssertionError ? "" : " at " + Arrays.toString(e.getStackTrace());
      return Optional.of("replay with -Dseed=" + seed + ": " + e.getMessage() + where);
    }
  }
}
