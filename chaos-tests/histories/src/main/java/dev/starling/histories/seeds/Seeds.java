package dev.starling.histories.seeds;

import java.util.stream.LongStream;

/**
 * The seeds of all simulations. {@code -Dhistories=N} or {@code -Dseeds=N} gives the largest one N
 * seeds, and the others their share. {@code -DfirstSeed=N} starts each series there, and {@code
 * -Dseed=N} replays one seed.
 */
public final class Seeds {
  private static final int USUAL = 500;
  private static final int FEWEST = 4;

  /** How many seeds the largest simulation runs. */
  public static final int COUNT =
      Integer.getInteger("seeds", Integer.getInteger("histories", USUAL));

  private Seeds() {}

  /** A part of {@link #COUNT}. It is never rounded down to nothing. */
  public static int share(int divisor) {
    return Math.max(FEWEST, COUNT / divisor);
  }

  /** The number of seeds for a simulation that runs {@code usual} ones by default. */
  public static int scaled(int usual) {
    return Math.toIntExact(Math.max(Math.min(usual, FEWEST), (long) usual * COUNT / USUAL));
  }

  /** The seeds of a simulation that runs {@code usual} ones by default. */
  public static long[] of(int usual) {
    return first(scaled(usual)).toArray();
  }

  /** The first {@code count} seeds, but at most {@link #COUNT}. Throws if there is none. */
  public static LongStream first(int count) {
    int limited = Math.min(count, COUNT);
    if (limited < 1) {
      throw new IllegalArgumentException(
          "the simulation would run no history; -Dhistories and its own count must be 1 or more");
    }
    Long only = Long.getLong("seed");
    long first = Long.getLong("firstSeed", 0);
    return only == null ? LongStream.range(first, first + limited) : LongStream.of(only);
  }
}
