package dev.starling.speaker.config;

import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/** The optional values of one section. Null means that a value is absent or has a noted fault. */
@Internal
public final class Fields {
  private static final int HOST_NAME_BYTES = 254;
  private static final Pattern HOST_NAME = Pattern.compile("[\\w-]+(\\.[\\w-]+)*\\.?");

  private final Section section;
  private final Faults faults;
  private final Values values;

  public Fields(Section section, Faults faults) {
    this.section = section;
    this.faults = faults;
    this.values = new Values(faults);
  }

  public @Nullable YamlNode node(Setting setting) {
    return section.value(setting);
  }

  public String path(Setting setting) {
    return section.pathOf(setting);
  }

  public boolean has(Setting setting) {
    return node(setting) != null;
  }

  public @Nullable String text(Setting setting, String wanted) {
    YamlNode node = node(setting);
    return node == null ? null : values.text(node, path(setting), wanted, setting.max());
  }

  public @Nullable String label(Setting setting) {
    YamlNode node = node(setting);
    return node == null ? null : values.label(node, path(setting), setting.max());
  }

  public @Nullable String name(Setting setting) {
    YamlNode node = node(setting);
    return node == null ? null : values.name(node, path(setting), setting.max());
  }

  public @Nullable Long number(Setting setting) {
    YamlNode node = node(setting);
    return node == null ? null : values.number(node, path(setting), setting);
  }

  /** Whether a flag whose default is false is set. */
  public boolean isSet(Setting setting) {
    return Boolean.TRUE.equals(flag(setting));
  }

  public @Nullable Integer integer(Setting setting) {
    YamlNode node = node(setting);
    return node == null ? null : values.integer(node, path(setting), setting);
  }

  public @Nullable Boolean flag(Setting setting) {
    YamlNode node = node(setting);
    return node == null ? null : values.flag(node, path(setting));
  }

  public @Nullable String choice(Setting setting, String... words) {
    YamlNode node = node(setting);
    return node == null ? null : values.choice(node, path(setting), List.of(words));
  }

  public Duration duration(Setting setting, Duration fallback) {
    YamlNode node = node(setting);
    Duration given = node == null ? null : values.duration(node, path(setting), setting);
    return given == null ? fallback : given;
  }

  public List<YamlNode> items(Setting setting) {
    YamlNode node = node(setting);
    return node == null ? List.of() : values.items(node, path(setting), setting);
  }

  /** Returns a set of node names. {@code known} is null where the file does not name the nodes. */
  public @Nullable SortedSet<String> nodes(Setting setting, @Nullable SortedSet<String> known) {
    YamlNode node = node(setting);
    if (node == null) {
      return null;
    }
    List<YamlNode> items = items(setting);
    SortedSet<String> names = new TreeSet<>();
    for (int i = 0; i < items.size(); i++) {
      YamlNode item = items.get(i);
      String at = path(setting) + "[" + i + "]";
      String name = values.name(item, at, Settings.NODE.max());
      if (name != null && !names.add(name)) {
        String remedy = "keep one of them (line " + node.line() + ")";
        faults.add(item, at, item.what() + " is given twice", remedy);
      } else if (name != null && known != null && !known.contains(name)) {
        String meant = Nearest.to(name, known);
        String remedy =
            meant == null ? "add it to peers, or remove it here" : "did you mean " + meant + "?";
        faults.add(item, at, Faults.shown(name) + " is neither a peer nor this node", remedy);
      }
    }
    return names;
  }

  /** Returns a list of DNS names, in lower case and without a final dot. */
  List<String> hostNames(Setting setting) {
    List<YamlNode> items = items(setting);
    List<String> names = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      YamlNode item = items.get(i);
      String at = path(setting) + "[" + i + "]";
      String name = values.text(item, at, "a host name", HOST_NAME_BYTES);
      if (name != null && HOST_NAME.matcher(name).matches()) {
        names.add(name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""));
      } else if (name != null) {
        String remedy = "give a name such as lb.example.org, without scheme, port or wildcard";
        faults.add(item, at, item.what() + " is not a host name", remedy);
      }
    }
    return List.copyOf(names);
  }

  /** Notes a fault of a value that is present. {@code problem} follows the value. */
  public void refuse(Setting setting, String problem, String remedy) {
    YamlNode node = Objects.requireNonNull(node(setting));
    faults.add(node, path(setting), node.what() + " " + problem, remedy);
  }

  /** Notes a fault at a value, or at the section if the value is absent. */
  public void fault(Setting setting, String problem, String remedy) {
    YamlNode node = section.section(setting.name());
    faults.add(node == null ? section.node() : node, path(setting), problem, remedy);
  }

  /** Notes a fault for each of the settings that is present, since it needs {@code needed}. */
  public void refuseWithout(String needed, Setting... settings) {
    for (Setting setting : settings) {
      YamlNode node = node(setting);
      if (node != null) {
        faults.add(node, path(setting), "has no effect without " + needed, "remove it");
      }
    }
  }
}
