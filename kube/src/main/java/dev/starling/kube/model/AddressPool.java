package dev.starling.kube.model;

import dev.starling.ipam.syntax.AddressRange;
import dev.starling.ipam.syntax.Copies;
import java.util.List;
import java.util.SortedMap;

/**
 * The fields of MetalLB's IPAddressPool that announcing needs.
 *
 * @param labels for {@link L2Advertisement#poolSelectors}
 * @param annotations at least {@link ModelRules#policyAnnotation}
 * @param addresses in the syntax of {@link AddressRange#parse}
 */
public record AddressPool(
    String name,
    SortedMap<String, String> labels,
    SortedMap<String, String> annotations,
    List<String> addresses) {
  public AddressPool {
    labels = Copies.map(labels);
    annotations = Copies.map(annotations);
    addresses = List.copyOf(addresses);
  }
}
