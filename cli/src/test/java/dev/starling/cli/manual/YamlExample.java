package dev.starling.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** A YAML example of the manual, which starts at {@code place}. */
record YamlExample(String place, String text) {
  static final Path HOME = Path.of("..");

  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```ya?ml\\b.*?\\n(.*?)\\n *```");
  private static final Set<String> PROMETHEUS = Set.of("global", "rule_files", "scrape_configs");

  static List<YamlExample> of(Path page) throws IOException {
    String text = Files.readString(page);
    List<YamlExample> examples = new ArrayList<>();
    for (MatchResult block : BLOCK.matcher(text).results().toList()) {
      long line = text.substring(0, block.start(1)).lines().count() + 1;
      examples.add(new YamlExample(page + ":" + line, block.group(1).stripIndent() + "\n"));
    }
    return examples;
  }

  /**
   * Returns the settings in this example. A block of no other known kind counts as settings, so a
   * misspelt key fails their check.
   */
  List<String> settings() throws IOException {
    List<Map<?, ?>> documents = documents(text);
    Map<?, ?> first = documents.getFirst();
    if (text.startsWith("# values.yaml")) {
      return List.of(settingsOfChart(first));
    }
    if (documents.stream().allMatch(YamlExample::isKubernetes)) {
      return embedded(documents).toList();
    }
    boolean prometheus =
        first.containsKey("scrape_configs") && PROMETHEUS.containsAll(first.keySet());
    return prometheus || text.startsWith("# compose.yaml") ? List.of() : List.of(text);
  }

  static List<Map<?, ?>> documents(String yaml) {
    List<Map<?, ?>> documents = new ArrayList<>();
    new Load(LoadSettings.builder().build())
        .loadAllFromString(yaml)
        .forEach(each -> documents.add(map(each)));
    return documents;
  }

  static Map<?, ?> map(@Nullable Object node) {
    return node instanceof Map<?, ?> map ? map : Map.of();
  }

  /** Whether the document is an object, or the patches of a kustomization. */
  private static boolean isKubernetes(Map<?, ?> document) {
    return (document.containsKey("apiVersion") && document.containsKey("kind"))
        || document.keySet().equals(Set.of("patches"));
  }

  /** Finds the settings of ConfigMaps, also inside a kustomization's patches. */
  static Stream<String> embedded(Object node) {
    if (node instanceof List<?> list) {
      return list.stream().flatMap(YamlExample::embedded);
    }
    if (map(node).get("starling.yaml") instanceof String settings) {
      return Stream.of(settings);
    }
    if (map(node).get("patch") instanceof String patch) {
      return embedded(documents(patch));
    }
    return map(node).values().stream().flatMap(YamlExample::embedded);
  }

  /** Merges the values that the chart copies into the settings. ChartIT runs Helm itself. */
  private static String settingsOfChart(Map<?, ?> values) throws IOException {
    String schema = Files.readString(HOME.resolve("charts/starling/values.schema.json"));
    assertKnown(values, documents(schema).getFirst());
    List<Object> pools = new ArrayList<>();
    Object addresses = values.get("addresses");
    if (addresses != null) {
      pools.add(Map.of("name", "default", "addresses", addresses));
    }
    if (values.get("pools") instanceof List<?> more) {
      pools.addAll(more);
    }
    Map<Object, Object> settings = new LinkedHashMap<>(map(values.get("settings")));
    Map<Object, Object> kubernetes = new LinkedHashMap<>(map(settings.get("kubernetes")));
    kubernetes.put("assign", !Objects.equals(values.get("assign"), false));
    if (!pools.isEmpty()) {
      kubernetes.put("pools", pools);
    }
    settings.put("kubernetes", kubernetes);
    return new Dump(DumpSettings.builder().build()).dumpToString(settings);
  }

  private static void assertKnown(Map<?, ?> values, Map<?, ?> schema) {
    if (schema.get("properties") instanceof Map<?, ?> known) {
      values.forEach(
          (key, value) -> {
            assertThat(known.containsKey(key)).as("the chart has the value %s", key).isTrue();
            assertKnown(map(value), map(known.get(key)));
          });
    }
  }

  @Override
  public String toString() {
    return place;
  }
}
