package dev.starling.settings.config;

import dev.starling.core.step.time.Durations;
import dev.starling.settings.config.yaml.Faults;
import dev.starling.settings.config.yaml.Mistakes;
import dev.starling.settings.config.yaml.Mistakes.Cause;
import dev.starling.settings.config.yaml.YamlNode;
import dev.starling.settings.config.yaml.YamlNode.Entries;
import dev.starling.settings.config.yaml.YamlNode.Entry;
import dev.starling.settings.config.yaml.YamlNode.Scalar;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The keys of one section of the file, with those that are unknown or repeated told as faults. */
public final class Section {
  /** The problem of a required setting that is absent, which puts no value in doubt. */
  static final String MISSING = "is missing";

  private final YamlNode node;
  private final String prefix;
  private final String path;
  private final KnownKeys keys;
  private final Faults faults;
  private final Map<String, YamlNode> values = new TreeMap<>();
  private final Map<String, Section> subsections = new TreeMap<>();
  private final Set<String> misspelt = new HashSet<>();

  /**
   * Reads the keys.
   *
   * @param prefix what the table's keys of this section start with, such as {@code peers[].}
   * @param path where it stands, such as {@code peers[2]}; both are empty for the whole file
   */
  Section(YamlNode node, String prefix, String path, KnownKeys keys, Faults faults) {
    this.node = node;
    this.prefix = prefix;
    this.path = path;
    this.keys = keys;
    this.faults = faults;
    if (!(node instanceof Entries entries)) {
      String names = String.join(", ", keys.namesIn(prefix));
      if (!explainIfKnown(node)) {
        faults.add(node, path, "is " + node.what(), "give a section with the keys " + names);
      }
      return;
    }
    List<String> known = keys.namesIn(prefix);
    for (Entry entry : nested(entries)) {
      String key = entry.key().text();
      if (!known.contains(key)) {
        unknown(entry.key(), known);
      } else if (values.putIfAbsent(key, entry.value()) != null) {
        YamlNode first = values.get(key);
        String where = first == null ? "" : " (line " + first.line() + ")";
        faults.add(entry.key(), pathOf(key), "is given twice", "keep one of them" + where);
      }
    }
  }

  /**
   * The entries of a section, with each dotted key such as {@code http.port} moved into its
   * subsection, and without the top-level keys that only hold anchors: {@code x-name}, as in Docker
   * Compose.
   */
  private List<Entry> nested(Entries file) {
    List<Entry> entries = new ArrayList<>();
    Map<String, List<Entry>> dotted = new TreeMap<>();
    for (Entry entry : file.entries()) {
      Scalar key = entry.key();
      int dot = key.text().indexOf('.');
      String head = key.text().substring(0, Math.max(0, dot));
      if (dot > 0 && keys.isSection(prefix + head)) {
        Scalar rest =
            new Scalar(key.line(), key.column(), key.text().substring(dot + 1), /* plain= */ true);
        dotted.computeIfAbsent(head, _ -> new ArrayList<>()).add(new Entry(rest, entry.value()));
      } else if (!prefix.isEmpty() || !key.text().startsWith("x-")) {
        entries.add(entry);
      }
    }
    dotted.forEach((head, members) -> addTo(head, members, entries));
    return entries;
  }

  private static void addTo(String head, List<Entry> members, List<Entry> file) {
    Scalar first = members.getFirst().key();
    Scalar key = new Scalar(first.line(), first.column(), head, /* plain= */ true);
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
  static YamlNode orEmpty(@Nullable YamlNode value) {
    if (value == null) {
      return new Entries(1, 1, List.of(), 1);
    }
    return value.isNothing() ? new Entries(value.line(), value.column(), List.of(), 1) : value;
  }

  /** Whether it has keys at all; if not, that has been told. */
  boolean readable() {
    return node instanceof Entries;
  }

  @Nullable Section ifReadable() {
    return readable() ? this : null;
  }

  public String path() {
    return path;
  }

  private String pathOf(String key) {
    return path.isEmpty() ? key : path + "." + key;
  }

  /** The number of faults in the whole file so far. */
  public int faultCount() {
    return faults.count();
  }

  /** The value of a setting. Each call notes a fault if a required one is missing. */
  public Value get(Setting setting) {
    YamlNode value = raw(setting.name());
    if (value == null && setting.required() && readable()) {
      String remedy = "give it (" + setting.form() + "): " + firstSentence(setting.doc());
      fault(setting, MISSING, remedy);
    }
    YamlNode given = value == null || isUnset(value, setting) ? null : value;
    var place =
        new Value.Place(given == null ? node : given, pathOf(setting.name()), "", keys, faults);
    return new Value(given, setting, place);
  }

  /** The value of a setting, or else that of a variable. An empty variable counts as unset. */
  public Value get(Setting setting, Variables variables) {
    return get(setting, variables, Objects.requireNonNull(setting.variable(), setting.key()));
  }

  /** The same, for a row that does not name its variable. */
  Value get(Setting setting, Variables variables, String variable) {
    Value given = get(setting);
    String text = variables.environment().getOrDefault(variable, "").strip();
    if (given.isPresent() || text.isEmpty()) {
      return given;
    }
    String origin = "comes from the variable " + variable + ", where ";
    var place = new Value.Place(node, given.path(), origin, keys, faults);
    return new Value(new Scalar(1, 1, text, /* plain= */ false), setting, place);
  }

  /** Whether the file gives the setting a value. Unlike {@link #get}, it notes no fault. */
  public boolean has(Setting setting) {
    YamlNode value = raw(setting.name());
    return value != null && !isUnset(value, setting);
  }

  /** Reads a flag, or else its default. */
  public boolean flag(Setting setting) {
    Boolean given = get(setting).flag();
    return given == null ? Boolean.parseBoolean(setting.defaultText()) : given;
  }

  /** Reads a number, or else its default. */
  public int integer(Setting setting) {
    Integer given = get(setting).integer();
    return given == null ? Integer.parseInt(defaultOf(setting)) : given;
  }

  /** Reads a duration, or else its default. */
  public Duration duration(Setting setting) {
    Duration given = get(setting).duration();
    return given == null ? Objects.requireNonNull(Durations.parse(defaultOf(setting))) : given;
  }

  static String defaultOf(Setting setting) {
    return Objects.requireNonNull(setting.defaultText(), setting.key());
  }

  /** As {@link Value#refuse}, for a setting that is present. */
  public void refuse(Setting setting, String problem, String remedy) {
    get(setting).refuse(problem, remedy);
  }

  /** Notes a fault at the value of a setting, even a null, or else at the section. */
  public void fault(Setting setting, String problem, String remedy) {
    fault(setting.name(), problem, remedy);
  }

  /** The same for any key. */
  public void fault(String key, String problem, String remedy) {
    faults.add(values.getOrDefault(key, node), pathOf(key), problem, remedy);
  }

  /** Notes a fault of a setting at the start of the section. */
  void faultAtStart(Setting setting, String problem, String remedy) {
    faults.add(node, pathOf(setting.name()), problem, remedy);
  }

  /**
   * Notes a fault for each of the settings that is present, since it needs {@code needed}. If that
   * text names a misspelt key, the misspelling is the only fault.
   */
  public void refuseWithout(String needed, Setting... settings) {
    if (Arrays.stream(needed.split("\\W+", -1)).anyMatch(misspelt::contains)) {
      return;
    }
    for (Setting setting : settings) {
      if (has(setting)) {
        fault(setting, "has no effect without " + needed, "remove it");
      }
    }
  }

  /** The section under a key; one without keys if the file has none. */
  public Section subsection(String key) {
    return subsections.computeIfAbsent(
        key, _ -> new Section(orEmpty(raw(key)), prefix + key + ".", pathOf(key), keys, faults));
  }

  /**
   * As {@link #subsection}, but null after a fault. Text in its place is not shown, because a peer
   * of kube-vip or a piece of frr.conf may hold a password.
   */
  public @Nullable Section confidential(String key, String example) {
    return refuseIfText(raw(key), pathOf(key), example, faults)
        ? null
        : subsection(key).ifReadable();
  }

  /** Returns true after it has noted that text stands in the place of a section. */
  static boolean refuseIfText(@Nullable YamlNode node, String path, String example, Faults faults) {
    if (node instanceof Scalar && !node.isNothing()) {
      faults.add(node, path, "is a single value", "give a section, such as " + example);
      return true;
    }
    return false;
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
      case NAMES, ADDRESSES, SECTIONS, PORTS, WEIGHTS -> value.isNothing();
      default -> value.isNothing() && value instanceof Scalar word && !word.text().isEmpty();
    };
  }

  /** What stands at a key, unchecked; null if the key is absent. */
  public @Nullable YamlNode raw(String key) {
    return values.get(key);
  }

  /** Notes a fault if text in the place of a key or a section shows a known mistake. */
  private boolean explainIfKnown(YamlNode found) {
    Cause cause = found instanceof Scalar scalar ? Mistakes.inLine(scalar.text()) : null;
    if (cause != null) {
      faults.add(found, path, found.what() + " has " + cause.what(), cause.remedy());
    }
    return cause != null;
  }

  private void unknown(Scalar key, List<String> known) {
    Advice advice = keys.adviceOnForeign(prefix, key.text());
    if (advice != null) {
      faults.add(key, path, advice.problem(), advice.remedy());
      return;
    }
    if (explainIfKnown(key)) {
      return;
    }
    String shown = Faults.shown(key.text());
    String meant = Nearest.to(key.text(), known);
    if (meant != null) {
      misspelt.add(meant);
    } else if (path.isEmpty() && key.text().contains(".")) {
      meant = Nearest.to(key.text(), keys.outsideLists());
    }
    String remedy =
        meant != null ? "did you mean " + pathOf(meant) + "?" : keys.elsewhere(key.text(), prefix);
    faults.add(
        key,
        path,
        "unknown key " + shown,
        remedy == null ? "known here: " + String.join(", ", known) : remedy);
  }

  private static String firstSentence(String doc) {
    int end = doc.indexOf(". ");
    String sentence = end < 0 ? doc : doc.substring(0, end);
    return sentence.endsWith(".") ? sentence.substring(0, sentence.length() - 1) : sentence;
  }
}
