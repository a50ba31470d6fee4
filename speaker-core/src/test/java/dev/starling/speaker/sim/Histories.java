package dev.starling.speaker.sim;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * Many simulated histories, each from its seed, on all processors: {@code -Dseed=N} replays one
 * exactly, {@code -Dseeds=N} sets how many there are. {@code -Dhistories=N} does the same, and
 * leaves the seeded tests of other modules at their own numbers. {@code -DfirstSeed=N} starts the
 * series at that seed, and not at 0.
 */
final class Histories {
  /** How many the longest of the tests runs. */
  static final int COUNT = Integer.getInteger("seeds", Integer.getInteger("histories", 4_000));

  private static final long FIRST_SEED = Long.getLong("firstSeed", 0);

  private Histories() {}

  /** Runs {@code count} histories; what the first that fails says, after its seed. */
  static Optional<String> firstFailure(int count, LongConsumer history) {
    Long given = Long.getLong("seed");
    LongStream seeds =
        given == null ? LongStream.range(FIRST_SEED, FIRST_SEED + count) : LongStream.of(given);
    return seeds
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
