package dev.starling.speaker.config;

import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import dev.starling.speaker.core.placement.Preference;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Reads {@code prefer} and {@code failback}, of a service or of the whole file. */
final class PreferenceReader {
  private final Faults faults;
  private final Values values;
  private final @Nullable SortedSet<String> knownNodes;

  /** {@code knownNodes} is null where the file does not name the nodes. */
  PreferenceReader(Faults faults, @Nullable SortedSet<String> knownNodes) {
    this.faults = faults;
    this.values = new Values(faults);
    this.knownNodes = knownNodes;
  }

  Preference defaults(Section file) {
    return new Preference(
        nodes(file, PlacementSettings.PREFER, null), failback(file, PlacementSettings.FAILBACK));
  }

  /** {@code allowed} is the service's {@code nodes}, or null for any node. */
  Preference ofService(Section service, @Nullable SortedSet<String> allowed) {
    return new Preference(
        nodes(service, PlacementSettings.SERVICE_PREFER, allowed),
        failback(service, PlacementSettings.SERVICE_FAILBACK));
  }

  private @Nullable List<String> nodes(
      Section section, Setting setting, @Nullable SortedSet<String> allowed) {
    YamlNode node = section.value(setting);
    if (node == null) {
      return null;
    }
    String path = section.pathOf(setting);
    List<YamlNode> items = values.items(node, path, setting);
    Set<String> names = new LinkedHashSet<>();
    for (int i = 0; i < items.size(); i++) {
      YamlNode item = items.get(i);
      String at = path + "[" + i + "]";
      String name = values.name(item, at, Settings.NODE.max());
      if (name == null) {
        continue;
      }
      if (!names.add(name)) {
        faults.add(item, at, item.what() + " is given twice", "keep one of them");
      } else if (knownNodes != null && !knownNodes.contains(name)) {
        String meant = Nearest.to(name, knownNodes);
        String remedy =
            meant == null ? "add it to peers, or remove it here" : "did you mean " + meant + "?";
        faults.add(item, at, Faults.shown(name) + " is neither a peer nor this node", remedy);
      } else if (allowed != null && !allowed.contains(name)) {
        String problem = Faults.shown(name) + " is not in the service's nodes";
        faults.add(item, at, problem, "add it there, or remove it here");
      }
    }
    return List.copyOf(names);
  }

  private @Nullable Duration failback(Section section, Setting setting) {
    YamlNode node = section.value(setting);
    return node == null ? null : failback(node, section.pathOf(setting), setting);
  }

  @Nullable Duration failback(YamlNode node, String path, Setting setting) {
    String wanted = "a duration such as 30s, 0s for at once, or never";
    String word = values.word(node, path, wanted);
    if (word == null) {
      return null;
    }
    if (word.equalsIgnoreCase("never")) {
      return Preference.NEVER;
    }
    if (word.equals("0")) {
      return Duration.ZERO;
    }
    // "false" and "off" may mean "no delay" as well as "no failback".
    if (word.chars().noneMatch(Character::isDigit)) {
      faults.add(node, path, node.what() + " is no duration", "give " + wanted);
      return null;
    }
    return values.duration(node, path, setting);
  }
}
