package dev.starling.core.ownership.placement;

import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings of a plan that change the order of the nodes: {@code prefer}, {@code failback},
 * {@code together}, which services have checks, and this node's state in Kubernetes. The settings
 * file and the Kubernetes planner both fill this record, so the core needs to know neither.
 *
 * @param defaults from this node's settings file, for every service without a value of its own
 * @param services by the name of the service; services without settings are missing. Services that
 *     share an IP must have the same rule
 * @param demotions those of this node, on Kubernetes. Not copied
 * @param cordonIfFree whether a cordon counts only where a move keeps the connections
 * @param networkUnavailable whether this node's network plugin reports trouble
 */
public record PlacementRules(
    Preference defaults,
    SortedMap<String, ServiceRule> services,
    Map<ServiceIp, ClusterDemotion> demotions,
    boolean cordonIfFree,
    boolean networkUnavailable) {
  /** The hash alone selects the owners. */
  public static final PlacementRules NONE =
      new PlacementRules(Preference.NONE, Collections.emptySortedMap());

  /** Copies the map. */
  public PlacementRules {
    services = Collections.unmodifiableSortedMap(new TreeMap<>(services));
  }

  /** Creates rules without any state of a Kubernetes Node. */
  public PlacementRules(Preference defaults, SortedMap<String, ServiceRule> services) {
    this(defaults, services, Map.of(), /* cordonIfFree= */ false, /* networkUnavailable= */ false);
  }

  public Takeover takeover(String service) {
    return services.getOrDefault(service, ServiceRule.NONE).takeover();
  }

  /** Returns the failback time of a service. */
  public Duration failback(String service) {
    Duration own = services.getOrDefault(service, ServiceRule.NONE).inEffect(defaults).failback();
    return own == null ? Duration.ZERO : own;
  }
}
