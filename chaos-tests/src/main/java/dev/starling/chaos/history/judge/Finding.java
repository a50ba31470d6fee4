package dev.starling.chaos.history.judge;

import java.util.Locale;

/** A rule that a history broke, when, and how. */
public record Finding(Rule rule, double at, String text) {
  /** What must not happen. */
  public enum Rule {
    OUTAGE,
    NO_ANSWER,
    TWO_ANSWER,
    TWO_PRIMARIES,
    FLAPPING,
    NEEDLESS_PROMOTION,
    NEEDLESS_MOVE,
    NOT_HEALED,
    CRASH,
    BROKEN_CONNECTION,
    LOST_SHARE;

    /** Its name in a report. */
    public String words() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }
}
