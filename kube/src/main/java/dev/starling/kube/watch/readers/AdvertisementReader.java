package dev.starling.kube.watch.readers;

import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.L2Advertisement;
import dev.starling.kube.model.L2Advertisement.Preference;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads MetalLB's L2Advertisements (metallb.io/v1beta1), which say for which pools and Services the
 * speakers answer ARP and NDP, and on which nodes and interfaces.
 *
 * <p>A missing selector matches everything. So one of the wrong JSON type is kept as an invalid
 * one, and the advertisement is refused; otherwise an IP that was meant for one rack would be
 * announced from any. {@code ObjectReadersTest} shows both cases.
 */
public final class AdvertisementReader implements ObjectReader<L2Advertisement> {
  private static final LabelSelector EVERYTHING =
      new LabelSelector(Collections.emptySortedMap(), List.of());
  private static final Binder<Advertisement> BINDER =
      MetadataReader.bare()
          .binder(Advertisement.class)
          .with(LabelSelector.class, SelectorReader::read);

  private record Advertisement(Metadata metadata, Spec spec) {}

  private record Spec(
      List<String> ipAddressPools,
      List<LabelSelector> ipAddressPoolSelectors,
      List<LabelSelector> nodeSelectors,
      List<LabelSelector> serviceSelectors,
      List<String> interfaces,
      List<PreferredNodes> preferredNodeSelectors) {}

  private record PreferredNodes(int weight, @Nullable LabelSelector preference) {
    Preference kept() {
      return new Preference(weight, preference == null ? EVERYTHING : preference);
    }
  }

  public AdvertisementReader() {}

  @Override
  public @Nullable ApiObject<L2Advertisement> read(JsonParser json) throws IOException {
    Advertisement object = BINDER.read(json);
    Spec spec = object.spec;
    var kept =
        new L2Advertisement(
            object.metadata.name().name(),
            spec.ipAddressPools,
            spec.ipAddressPoolSelectors,
            spec.nodeSelectors,
            spec.serviceSelectors,
            spec.interfaces,
            spec.preferredNodeSelectors.stream().map(PreferredNodes::kept).toList());
    return object.metadata.with(kept, bytes(kept));
  }

  private static long bytes(L2Advertisement ad) {
    return Weight.OBJECT
        + Weight.of(ad.name())
        + Weight.of(ad.pools())
        + Weight.of(ad.interfaces())
        + Weight.ofSelectors(ad.poolSelectors())
        + Weight.ofSelectors(ad.nodeSelectors())
        + Weight.ofSelectors(ad.serviceSelectors())
        + ad.preferences().stream().mapToLong(each -> Weight.of(each.selector())).sum();
  }
}
