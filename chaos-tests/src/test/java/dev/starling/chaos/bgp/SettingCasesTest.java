package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.settings.config.SettingsFeatures;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class SettingCasesTest {
  /** These choose a node's peers or its backend on Kubernetes, and are no settings of FRR. */
  private static final Set<String> CHOOSERS =
      Set.of(
          "bgp.peers[].nodeSelector",
          "bgp.backend",
          "bgp.frrK8s.namespace",
          "bgp.autodiscovery",
          "bgp.autodiscovery[].name",
          "bgp.autodiscovery[].passwordSecret");

  @Test
  void everyBgpAndBfdSettingHasACaseWithARouter() {
    ObjectNode file = SettingCase.JSON.createObjectNode();
    SettingCase.all(1).forEach(each -> each.addTo(file));
    Set<String> used = new HashSet<>(CHOOSERS);
    collect("", file, used);
    assertThat(
            SettingsFeatures.TABLE.stream()
                .map(each -> each.key())
                .filter(key -> key.startsWith("bgp.") || key.startsWith("services[].bgp."))
                .map(key -> key.replaceFirst("autodiscovery\\[]\\.\\w+\\.", "peers[].")))
        .as("each needs a case in bgp-setting-cases.yaml")
        .isNotEmpty()
        .isSubsetOf(used);
  }

  private static void collect(String key, JsonNode value, Set<String> keys) {
    keys.add(key);
    if (value.isArray()) {
      value.forEach(each -> collect(key + "[]", each, keys));
    }
    value.forEachEntry(
        (name, each) -> collect(key.isEmpty() ? name : key + "." + name, each, keys));
  }
}
