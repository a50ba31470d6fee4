package dev.starling.kube.watch.readers;

import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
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
 * Reads MetalLB's L2Advertisements (metallb.io/v1beta1). A selector of the wrong JSON type is kept
 * as an invalid one, because a missing selector would match everything.
 */
public final class AdvertisementReader implements ObjectReader<L2Advertisement> {
  public AdvertisementReader() {}

  @Override
  public @Nullable ApiObject<L2Advertisement> read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    draft.metadata.read(json, JsonStream.in("spec", draft::spec));
    L2Advertisement kept = draft.kept();
    return draft.metadata.with(kept, bytes(kept));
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

  private static final class Draft {
    private final Metadata metadata = Metadata.bare();
    private List<String> pools = List.of();
    private List<LabelSelector> poolSelectors = List.of();
    private List<LabelSelector> nodeSelectors = List.of();
    private List<LabelSelector> serviceSelectors = List.of();
    private List<String> interfaces = List.of();
    private List<Preference> preferences = List.of();

    private void spec(String name, JsonParser json) throws IOException {
      switch (name) {
        case "ipAddressPools" -> pools = JsonStream.texts(json);
        case "ipAddressPoolSelectors" ->
            poolSelectors = JsonStream.list(json, SelectorReader::read);
        case "nodeSelectors" -> nodeSelectors = JsonStream.list(json, SelectorReader::read);
        case "serviceSelectors" -> serviceSelectors = JsonStream.list(json, SelectorReader::read);
        case "interfaces" -> interfaces = JsonStream.texts(json);
        case "preferredNodeSelectors" -> preferences = JsonStream.list(json, Draft::preference);
        default -> {}
      }
    }

    private static Preference preference(JsonParser json) throws IOException {
      int[] weight = {0};
      LabelSelector[] selector = {new LabelSelector(Collections.emptySortedMap(), List.of())};
      JsonStream.object(
          json,
          (name, value) -> {
            switch (name) {
              case "weight" -> weight[0] = JsonStream.number(value, 0);
              case "preference" -> selector[0] = SelectorReader.read(value);
              default -> {}
            }
          });
      return new Preference(weight[0], selector[0]);
    }

    private L2Advertisement kept() {
      return new L2Advertisement(
          metadata.name().name(),
          pools,
          poolSelectors,
          nodeSelectors,
          serviceSelectors,
          interfaces,
          preferences);
    }
  }
}
