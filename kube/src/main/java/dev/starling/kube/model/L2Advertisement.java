package dev.starling.kube.model;

import dev.starling.ipam.syntax.LabelSelector;
import java.util.List;

/**
 * The used fields of MetalLB's L2Advertisement, which says on which nodes and interfaces the IPs of
 * some pools are announced. Without one for its pool, an IP gets no ARP reply. The fields are as
 * written; {@link AppliedAdvertisement} validates them.
 *
 * <p>The selectors of a list are ORed. Duplicate entries, which MetalLB rejects, count once, but
 * equal preferences add up.
 *
 * @param pools pool names, in addition to {@code poolSelectors}; both are empty for all pools
 * @param nodeSelectors the nodes that may announce; empty for all
 * @param serviceSelectors the Services that it applies to; empty for all
 * @param interfaces the exact names of the interfaces to announce on; empty for all
 * @param preferences the {@code preferredNodeSelectors}
 */
public record L2Advertisement(
    String name,
    List<String> pools,
    List<LabelSelector> poolSelectors,
    List<LabelSelector> nodeSelectors,
    List<LabelSelector> serviceSelectors,
    List<String> interfaces,
    List<Preference> preferences) {
  public L2Advertisement {
    pools = List.copyOf(pools);
    poolSelectors = List.copyOf(poolSelectors);
    nodeSelectors = List.copyOf(nodeSelectors);
    serviceSelectors = List.copyOf(serviceSelectors);
    interfaces = List.copyOf(interfaces);
    preferences = List.copyOf(preferences);
  }

  /**
   * Adds to the score of the nodes that it selects.
   *
   * @param weight 1 to 100
   */
  public record Preference(int weight, LabelSelector selector) {}
}
