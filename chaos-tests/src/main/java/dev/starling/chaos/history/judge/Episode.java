package dev.starling.chaos.history.judge;

import dev.starling.histories.script.Kind;

/**
 * A fault as it happened. All times of the judge are seconds since the start of the history.
 *
 * @param host the host, or {@code all}
 * @param to when it was undone, and a new speaker had settled
 */
public record Episode(Kind kind, String host, double from, double to) {
  /** How long it lasted. */
  public double seconds() {
    return to - from;
  }

  /** Whether its target names the host. */
  public boolean strikes(String name) {
    return host.equals(name);
  }

  /** Whether it lasted at some time in the span. */
  public boolean touches(double begin, double end) {
    return from <= end && to >= begin;
  }
}
