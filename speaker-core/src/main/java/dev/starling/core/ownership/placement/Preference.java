package dev.starling.core.ownership.placement;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code prefer} and {@code failback}, of one service or as the defaults for all. They
 * say which nodes should have an IP, and when it may return to them. A null value is taken from the
 * defaults.
 *
 * @param nodes the preferred nodes, best first
 * @param failback how long a node that returns or recovers leaves an IP with its owner
 */
public record Preference(@Nullable List<String> nodes, @Nullable Duration failback) {
  /** The value of {@code failback: never}; longer than any duration that the settings take. */
  public static final Duration NEVER = Duration.ofDays(36_500);

  /** Neither setting is given. */
  public static final Preference NONE = new Preference(null, null);

  /** Copies the list. */
  public Preference {
    nodes = nodes == null ? null : List.copyOf(nodes);
  }

  /** Fills the missing values from {@code defaults}. */
  public Preference orElse(Preference defaults) {
    return new Preference(
        nodes == null ? defaults.nodes : nodes, failback == null ? defaults.failback : failback);
  }
}
