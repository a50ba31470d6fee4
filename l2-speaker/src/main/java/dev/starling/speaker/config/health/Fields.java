package dev.starling.speaker.config.health;

import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.Values;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The optional values of one section. Null means that a value is absent or has a noted fault. */
final class Fields {
  private final Section section;
  private final Faults faults;
  private final Values values;

  Fields(Section section, Faults faults) {
    this.section = section;
    this.faults = faults;
    this.values = new Values(faults);
  }

  @Nullable YamlNode node(Setting setting) {
    return section.value(setting);
  }

  String path(Setting setting) {
    return section.pathOf(setting);
  }

  boolean has(Setting setting) {
    return node(setting) != null;
  }

  @Nullable String text(Setting setting, String wanted) {
    YamlNode node = node(setting);
    return node == null ? null : values.text(node, path(setting), wanted, setting.max());
  }

  @Nullable String label(Setting setting) {
    YamlNode node = node(setting);
    return node == null ? null : values.label(node, path(setting), setting.max());
  }

  @Nullable Integer integer(Setting setting) {
    YamlNode node = node(setting);
    return node == null ? null : values.integer(node, path(setting), setting);
  }

  @Nullable Boolean flag(Setting setting) {
    YamlNode node = node(setting);
    return node == null ? null : values.flag(node, path(setting));
  }

  @Nullable String choice(Setting setting, String... words) {
    YamlNode node = node(setting);
    return node == null ? null : values.choice(node, path(setting), List.of(words));
  }

  Duration duration(Setting setting, Duration fallback) {
    YamlNode node = node(setting);
    Duration given = node == null ? null : values.duration(node, path(setting), setting);
    return given == null ? fallback : given;
  }

  List<YamlNode> items(Setting setting) {
    YamlNode node = node(setting);
    return node == null ? List.of() : values.items(node, path(setting), setting);
  }

  /** Notes a fault of a value that is present. {@code problem} follows the value. */
  void refuse(Setting setting, String problem, String remedy) {
    YamlNode node = Objects.requireNonNull(node(setting));
    faults.add(node, path(setting), node.what() + " " + problem, remedy);
  }

  /** Notes a fault for each of the settings that is present, since it needs {@code needed}. */
  void refuseWithout(String needed, Setting... settings) {
    for (Setting setting : settings) {
      YamlNode node = node(setting);
      if (node != null) {
        faults.add(node, path(setting), "has no effect without " + needed, "remove it");
      }
    }
  }
}
