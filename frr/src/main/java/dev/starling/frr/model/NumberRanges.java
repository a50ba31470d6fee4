package dev.starling.frr.model;

/** Checks numbers against their limits. */
final class NumberRanges {
  static final long UNSIGNED_32_MAX = 0xffff_ffffL;
  static final int UNSIGNED_16_MAX = 0xffff;

  private NumberRanges() {}

  static void check(String what, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          what + " is " + value + ", and must be " + min + " to " + max);
    }
  }

  static void checkAs(String what, long as) {
    check(what, as, 1, UNSIGNED_32_MAX);
  }
}
