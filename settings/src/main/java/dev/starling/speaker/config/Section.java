package dev.starling.speaker.config;

import dev.starling.speaker.config.bgp.ForeignKeys;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.Mistakes;
import dev.starling.speaker.config.yaml.Mistakes.Cause;
import dev.starling.speaker.config.yaml.YamlNode;
import dev.starling.speaker.config.yaml.YamlNode.Entries;
import dev.starling.speaker.config.yaml.YamlNode.Entry;
import dev.starling.speaker.config.yaml.YamlNode.Scalar;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/** The keys of one section of the file, with those that are unknown or repeated told as faults. */
@Internal
public final class Section {
  private final YamlNode node;
  private final String path;
  private final Faults faults;
  private final Map<String, YamlNode> values = new TreeMap<>();

  /**
   * Reads the keys.
   *
   * @param prefix what the table's keys of this section start with, such as {@code peers[].}
   * @param path where it stands, such as {@code peers[2].}; both are empty for the whole file
   */
  public Section(YamlNode node, String prefix, String path, Faults faults) {
    this.node = node;
    this.path = path;
    this.faults = faults;
    if (!(node instanceof Entries entries)) {
      String name = path.isEmpty() ? "" : path.substring(0, path.length() - 1);
      String keys = String.join(", ", known(prefix));
      if (!isExplained(node, name)) {
        faults.add(node, name, "is " + node.what(), "give a section with the keys " + keys);
      }
      return;
    }
    List<String> known = known(prefix);
    for (Entry entry : nested(entries, prefix)) {
      String key = entry.key().text();
      if (!known.contains(key)) {
        unknown(entry.key(), prefix, known);
      } else if (values.putIfAbsent(key, entry.value()) != null) {
        YamlNode first = values.get(key);
        String where = first == null ? "" : " (line " + first.line() + ")";
        faults.add(entry.key(), path + key, "is given twice", "keep one of them" + where);
      }
    }
  }

  /**
   * The entries of a section, with each dotted key such as {@code http.port} moved into its
   * subsection, and without the top-level keys that only hold anchors: {@code x-name}, as in Docker
   * Compose.
   */
  private static List<Entry> nested(Entries file, String prefix) {
    List<Entry> entries = new ArrayList<>();
    Map<String, List<Entry>> dotted = new TreeMap<>();
    for (Entry entry : file.entries()) {
      Scalar key = entry.key();
      int dot = key.text().indexOf('.');
      String head = key.text().substring(0, Math.max(0, dot));
      if (dot > 0 && isSection(prefix + head)) {
        Scalar rest = new Scalar(key.line(), key.column(), key.text().substring(dot + 1), true);
        dotted.computeIfAbsent(head, _ -> new ArrayList<>()).add(new Entry(rest, entry.value()));
      } else if (!prefix.isEmpty() || !key.text().startsWith("x-")) {
        entries.add(entry);
      }
    }
    dotted.forEach((head, members) -> addTo(head, members, entries));
    return entries;
  }

  private static boolean isSection(String key) {
    return !key.endsWith("[]")
        && Settings.ALL.stream().anyMatch(setting -> setting.key().startsWith(key + "."));
  }

  private static void addTo(String head, List<Entry> members, List<Entry> file) {
    Scalar first = members.getFirst().key();
    Scalar key = new Scalar(first.line(), first.column(), head, true);
    List<Entry> all = new ArrayList<>();
    for (int i = 0; i < file.size(); i++) {
      YamlNode value = file.get(i).value();
      if (file.get(i).key().text().equals(head)
          && (value instanceof Entries || value.isNothing())) {
        all.addAll(value instanceof Entries section ? section.entries() : List.of());
        key = file.remove(i).key();
        break;
      }
    }
    all.addAll(members);
    file.add(new Entry(key, new Entries(key.line(), key.column(), all, 1)));
  }

  /** A section from a value that may be missing or null, which both mean one without keys. */
  public static YamlNode orEmpty(@Nullable YamlNode value) {
    if (value == null) {
      return new Entries(1, 1, List.of(), 1);
    }
    return value.isNothing() ? new Entries(value.line(), value.column(), List.of(), 1) : value;
  }

  /** The node of the section. */
  public YamlNode node() {
    return node;
  }

  /** Whether it has keys at all; if not, that has been told. */
  public boolean readable() {
    return node instanceof Entries;
  }

  /** Where the value of a setting stands. */
  public String pathOf(Setting setting) {
    return path + setting.name();
  }

  /** The value of a setting, or null; a missing one that is required is told. */
  public @Nullable YamlNode value(Setting setting) {
    YamlNode value = values.get(setting.name());
    if (value == null && setting.required() && readable()) {
      String form = setting.kind().words();
      String remedy = "give it (" + form + "): " + firstSentence(setting.doc());
      faults.add(node, pathOf(setting), "is missing", remedy);
    }
    return value == null || isUnset(value, setting) ? null : value;
  }

  /**
   * Whether a value asks for the default: {@code null}, {@code ~}, or no elements under the key of
   * a list. A bare key of a single value does not: an unset template variable leaves that behind.
   */
  private static boolean isUnset(YamlNode value, Setting setting) {
    if (setting.required()) {
      return false;
    }
    return switch (setting.kind()) {
      case NAMES, ADDRESSES, SECTIONS -> value.isNothing();
      default -> value.isNothing() && value instanceof Scalar word && !word.text().isEmpty();
    };
  }

  /** The value of a key that is a section of its own, or null. */
  public @Nullable YamlNode section(String key) {
    return values.get(key);
  }

  /** Notes a fault if text in the place of a key or a section shows a known mistake. */
  private boolean isExplained(YamlNode found, String name) {
    Cause cause = found instanceof Scalar scalar ? Mistakes.inLine(scalar.text()) : null;
    if (cause != null) {
      faults.add(found, name, found.what() + " has " + cause.what(), cause.remedy());
    }
    return cause != null;
  }

  private void unknown(Scalar key, String prefix, List<String> known) {
    String name = path.isEmpty() ? "" : path.substring(0, path.length() - 1);
    ForeignKeys.Advice advice = ForeignKeys.advice(prefix, key.text());
    if (advice != null) {
      faults.add(key, name, advice.problem(), advice.remedy());
      return;
    }
    if (isExplained(key, name)) {
      return;
    }
    String shown = Faults.shown(key.text());
    String meant = Nearest.to(key.text(), known);
    if (meant == null && path.isEmpty() && key.text().contains(".")) {
      meant =
          Nearest.to(
              key.text(),
              Settings.ALL.stream().map(Setting::key).filter(k -> !k.contains("[]")).toList());
    }
    String remedy =
        meant != null ? "did you mean " + path + meant + "?" : elsewhere(key.text(), prefix);
    faults.add(
        key,
        name,
        "unknown key " + shown,
        remedy == null ? "known here: " + String.join(", ", known) : remedy);
  }

  /** Where a key of another section belongs, the nearest section first; null if that is unclear. */
  private static @Nullable String elsewhere(String name, String prefix) {
    List<String> keys =
        Settings.ALL.stream()
            .filter(setting -> setting.name().equals(name))
            .map(Setting::key)
            .sorted(Comparator.comparingInt(each -> each.split("\\.", -1).length))
            .toList();
    for (String key : keys) {
      String section = key.substring(0, key.length() - name.length());
      if (!prefix.isEmpty() && section.startsWith(prefix)) {
        return "did you mean " + key.substring(prefix.length()) + "? Then indent it further";
      }
      if (!section.isEmpty() && prefix.startsWith(section)) {
        return "did you mean " + key + "? Then indent it less";
      }
    }
    // Several sections have a port, and none of them is the likely one for a nested key.
    if (keys.isEmpty() || (keys.size() > 1 && !prefix.isEmpty())) {
      return null;
    }
    return keys.getFirst().equals(name)
        ? "it belongs at the top level of the file, without indentation"
        : "did you mean " + keys.getFirst() + "?";
  }

  private static List<String> known(String prefix) {
    List<String> names = new ArrayList<>();
    for (Setting setting : Settings.ALL) {
      if (!setting.key().startsWith(prefix)) {
        continue;
      }
      String rest = setting.key().substring(prefix.length());
      int end = rest.indexOf('.');
      String name = end < 0 ? rest : rest.substring(0, end);
      if (!name.endsWith("[]") && !names.contains(name)) {
        names.add(name);
      }
    }
    return names;
  }

  private static String firstSentence(String doc) {
    int end = doc.indexOf(". ");
    String sentence = end < 0 ? doc : doc.substring(0, end);
    return sentence.endsWith(".") ? sentence.substring(0, sentence.length() - 1) : sentence;
  }
}
