package dev.starling.chaos.history.judge;

import dev.starling.histories.script.Kind;
import java.util.List;

/**
 * A fault as it happened. All times of the judge are seconds since the start of the history.
 *
 * @param host the host, several joined by {@code +}, or {@code all}
 * @param to when it was undone, and a new speaker had settled
 */
public record Episode(Kind kind, String host, double from, double to) {
  /** How long it lasted. */
  public double seconds() {
    return to - from;
  }

  /** The hosts that a target names. */
  public static List<String> hosts(String target) {
    return List.of(target.split("\\+", -1));
  }

  /** Whether its target names the host. */
  public boolean strikes(String name) {
    return hosts(host).contains(name);
  }

  /** Whether it lasted at some time in the span. */
  public boolean touches(double begin, double end) {
    return from <= end && to >= begin;
  }
}
