package dev.starling.chaos.history.judge;

import java.util.Locale;

/** Writes the times of a history. */
public final class Seconds {
  private Seconds() {}

  /** With two decimal places. */
  public static String text(double seconds) {
    return String.format(Locale.ROOT, "%.2f", seconds);
  }
}
