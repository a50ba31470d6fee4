package dev.starling.status.cluster;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One optional feature's part of a {@link Simulation}: it follows the IPs, and then reports. */
public interface FeatureForecast {
  /** The part of a feature that adds nothing. */
  FeatureForecast NONE = new FeatureForecast() {};

  /**
   * What the user asks.
   *
   * @param down the nodes that die, or with {@code drain} are drained
   * @param limit the most IPs that a list of the answer may have
   */
  record Scenario(Set<String> down, boolean drain, int limit) {}

  /**
   * Follows an IP that stays announced.
   *
   * @param nextOwner null if the IP is only routed
   */
  default void follow(IpTable.Row row, @Nullable String nextOwner) {}

  /** Returns the feature's fields of the {@link Forecast}, or null. */
  default @Nullable Record fields() {
    return null;
  }

  /** Returns sentences on what clients would notice. They are the first of the notes. */
  default List<String> consequences() {
    return List.of();
  }

  /** Returns sentences on how the next owners are chosen. They are notes only if an IP moves. */
  default List<String> choiceOfOwners() {
    return List.of();
  }
}
