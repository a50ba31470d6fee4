package dev.starling.kube.model;

import dev.starling.ipam.syntax.AddressRange;
import dev.starling.ipam.syntax.Copies;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of MetalLB's IPAddressPool that announcing needs.
 *
 * @param labels for {@link L2Advertisement#poolSelectors}
 * @param annotations at least {@link ModelRules#policyAnnotation}
 * @param addresses in the syntax of {@link AddressRange#parse}
 * @param definition the name, the UID and the whole spec, as the JSON of an IPAddressPool. While an
 *     edit of the pool is refused, the allocator assigns from the accepted version of it. It is
 *     null for a pool of the settings, and if the reader was not asked for it.
 */
public record AddressPool(
    String name,
    SortedMap<String, String> labels,
    SortedMap<String, String> annotations,
    List<String> addresses,
    @Nullable String definition) {
  public AddressPool {
    labels = Copies.map(labels);
    annotations = Copies.map(annotations);
    addresses = List.copyOf(addresses);
  }

  /** Creates a pool without a definition. */
  public AddressPool(
      String name,
      SortedMap<String, String> labels,
      SortedMap<String, String> annotations,
      List<String> addresses) {
    this(name, labels, annotations, addresses, null);
  }
}
