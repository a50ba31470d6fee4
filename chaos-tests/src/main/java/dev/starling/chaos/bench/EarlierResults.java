package dev.starling.chaos.bench;

import dev.starling.chaos.netns.LabException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The JSON file of an earlier bench, into which {@code --merge} puts new cells. */
final class EarlierResults {
  private static final List<String> MERGED_LISTS =
      List.of("cells", "idle", "stalls", "rollouts", "starts", "connections", "disturbances");

  private final ObjectNode root;

  private EarlierResults(ObjectNode root) {
    this.root = root;
  }

  /** Reads a file, which must be of a bench with as many nodes. */
  static EarlierResults read(Path file, int nodes) {
    JsonNode tree;
    try {
      tree = new ObjectMapper().readTree(file.toFile());
    } catch (JacksonException e) {
      throw new LabException("cannot merge into %s: %s".formatted(file, e.getMessage()), e);
    }
    if (!(tree instanceof ObjectNode root) || root.path("nodes").asInt() != nodes) {
      throw new LabException(file + " has no results of " + nodes + " nodes");
    }
    return new EarlierResults(root);
  }

  /**
   * Returns the earlier results with the cells of {@code latest} added or replaced. A new cell
   * names its machine and version where they differ from the file's.
   */
  ObjectNode with(ObjectNode latest) {
    ObjectNode merged = root.deepCopy();
    for (String list : MERGED_LISTS) {
      if (!latest.path(list).isEmpty()) {
        merge(list, latest, merged);
      }
    }
    addColumns(latest, merged);
    ArrayNode failures = merged.withArrayProperty("failures");
    latest.path("failures").forEach(failures::add);
    return merged;
  }

  /** Gives a product of the published table its column, in its place, if the file lacks it. */
  private static void addColumns(ObjectNode latest, ObjectNode merged) {
    if (!(merged.path("titles") instanceof ObjectNode before)) {
      return;
    }
    ObjectNode titles = merged.putObject("titles");
    for (String product : Headline.PRODUCTS) {
      JsonNode title =
          (latest.path("titles").has(product) ? latest.path("titles") : before).get(product);
      if (title != null) {
        titles.set(product, title);
      }
    }
    before.properties().forEach(other -> titles.putIfAbsent(other.getKey(), other.getValue()));
  }

  private void merge(String list, ObjectNode latest, ObjectNode merged) {
    ObjectNode versions = merged.withObjectProperty("versions");
    // Some lists have an entry for each run. The new runs of a figure replace all its old ones.
    Map<String, List<JsonNode>> cells = new LinkedHashMap<>();
    root.path(list).forEach(cell -> add(cells, cell));
    latest.path(list).forEach(cell -> cells.put(key(cell), new ArrayList<>()));
    for (JsonNode each : latest.path(list)) {
      ObjectNode cell = (ObjectNode) each.deepCopy();
      String product = cell.path("product").asString();
      JsonNode version = latest.path("versions").path(product);
      JsonNode before = versions.putIfAbsent(product, version);
      if (before != null && !before.equals(version)) {
        cell.set("version", version);
      }
      if (!latest.path("machine").equals(root.path("machine"))) {
        cell.set("machine", latest.path("machine"));
      }
      add(cells, cell);
    }
    cells.values().forEach(merged.putArray(list)::addAll);
  }

  private static void add(Map<String, List<JsonNode>> cells, JsonNode cell) {
    cells.computeIfAbsent(key(cell), _ -> new ArrayList<>()).add(cell);
  }

  private static String key(JsonNode cell) {
    return cell.path("product").asString()
        + " "
        + cell.path("fault").asString()
        + cell.path("trial").asString();
  }
}
