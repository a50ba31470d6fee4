package dev.starling.chaos.history.judge;

import java.util.Locale;

/** Writes the times of a history. */
public final class Seconds {
  private Seconds() {}

  /** With one decimal place. */
  public static String text(double seconds) {
    return String.format(Locale.ROOT, "%.1f", seconds);
  }
}
