package dev.starling.speaker.core.placement;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The placement settings that belong to a plan.
 *
 * @param defaults from this node's settings file, for every service without a value of its own
 * @param services by the name of the service; services without settings are missing. Services that
 *     share an IP must have the same rule
 */
public record PlacementRules(Preference defaults, SortedMap<String, ServiceRule> services) {
  /** The hash alone selects the owners. */
  public static final PlacementRules NONE =
      new PlacementRules(Preference.NONE, Collections.emptySortedMap());

  /** Copies the map. */
  public PlacementRules {
    services = Collections.unmodifiableSortedMap(new TreeMap<>(services));
  }
}
