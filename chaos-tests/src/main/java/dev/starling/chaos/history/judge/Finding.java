package dev.starling.chaos.history.judge;

import dev.starling.histories.search.Harm;
import java.util.Locale;

/** A rule that a history broke, when, and how. */
public record Finding(Rule rule, double at, String text, Harm harm) {
  /** A finding with the usual harm of its rule. */
  public Finding(Rule rule, double at, String text) {
    this(
        rule,
        at,
        text,
        switch (rule) {
          case TWO_PRIMARIES -> Harm.TWO_PRIMARIES;
          case CRASH -> Harm.CRASH;
          default -> Harm.MILD;
        });
  }

  Finding with(Harm other) {
    return new Finding(rule, at, text, other);
  }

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
