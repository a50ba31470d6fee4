package dev.starling.core.step.time;

/** Comparisons of times on a clock that may be negative and may wrap. */
public final class Instants {
  /** The deadline of something that is not scheduled. */
  public static final long NEVER = Long.MAX_VALUE;

  private Instants() {}

  public static boolean hasCome(long dueNanos, long nowNanos) {
    return dueNanos != NEVER && nowNanos - dueNanos >= 0;
  }

  public static long earlier(long one, long other) {
    if (one == NEVER || other == NEVER) {
      return one == NEVER ? other : one;
    }
    return one - other < 0 ? one : other;
  }

  public static long millisBetween(long fromNanos, long toNanos) {
    return (toNanos - fromNanos) / 1_000_000;
  }

  public static long later(long one, long other) {
    return one - other < 0 ? other : one;
  }

  /** Returns the time {@code millis} after {@code nanos}, which is never {@link #NEVER}. */
  public static long after(long nanos, long millis) {
    long due = nanos + millis * 1_000_000;
    return due == NEVER ? due - 1 : due;
  }

  /** Doubles the delay {@code first} a number of times, up to {@code max}. */
  public static long doubled(long first, int times, long max) {
    long value = first;
    for (int i = 0; i < times && value < max; i++) {
      value *= 2;
    }
    return Math.min(value, max);
  }
}
