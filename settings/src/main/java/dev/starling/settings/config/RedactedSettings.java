package dev.starling.settings.config;

import static dev.starling.settings.config.SettingsFeatures.KEYS;

import dev.starling.election.ServiceIp;
import dev.starling.settings.config.Setting.Kind;
import dev.starling.settings.config.yaml.Faults;
import dev.starling.settings.config.yaml.YamlNode;
import dev.starling.settings.config.yaml.YamlNode.Entries;
import dev.starling.settings.config.yaml.YamlNode.Entry;
import dev.starling.settings.config.yaml.YamlNode.Items;
import dev.starling.settings.config.yaml.YamlNode.Scalar;
import dev.starling.settings.config.yaml.YamlTree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/**
 * Redacts a settings file for a support bundle. This class serializes the parsed tree with only the
 * values known to be safe, so comments and unparsable text never appear.
 */
public final class RedactedSettings {
  /** Stands for what is left out. */
  public static final String HIDDEN = "<hidden>";

  private static final Pattern URL = Pattern.compile("(?i)(https?://[\\w.:\\[\\]-]+)([/?#].*)?");
  private static final Pattern WORD = Pattern.compile("[\\w./:-]*");
  private static final Pattern SHORT_NUMBER = Pattern.compile("[0-9.]{1,5} ?[a-z]{0,3}|true|false");
  private static final Pattern SYSTEM_PATH = Pattern.compile("/(etc|run|var|opt|srv|usr)/.*");
  private static final Set<String> SECRET_FILES = Set.of("keyFile", "passwordFile", "webhookFile");
  private static final Set<Kind> FREE_TEXT = Set.of(Kind.NAME, Kind.NAMES, Kind.TEXT);

  private final List<Fault> faults;
  private final Predicate<String> isFile;
  private final Set<String> hidden = new HashSet<>();
  private final Set<String> shown = new HashSet<>();
  private final Set<String> secretFiles = new HashSet<>();
  private final String text;

  /**
   * Redacts a file.
   *
   * @param faults those that the parser has found in it
   * @param isFile whether a value names a file, and so is no password in the place of its path
   */
  public RedactedSettings(byte[] content, List<Fault> faults, Predicate<String> isFile) {
    this.faults = faults;
    this.isFile = isFile;
    YamlNode root = YamlTree.parse(Encodings.decode(content), /* damaged= */ false, new Faults());
    var style =
        DumpSettings.builder()
            .setDefaultFlowStyle(FlowStyle.BLOCK)
            .setSplitLines(false)
            .setSchema(new FailsafeSchema());
    text =
        root instanceof Entries
            ? new Dump(style.build()).dumpToString(value(root, ""))
            : "# The file's " + content.length + " bytes are no YAML section, and are left out.\n";
  }

  /** Returns the settings as YAML. */
  public String text() {
    return text;
  }

  /** Returns the texts that were left out and stand nowhere else in the file. */
  public List<String> hiddenValues() {
    return hidden.stream().filter(it -> !shown.contains(it) && !isHarmless(it)).toList();
  }

  /** Returns the files with keys and passwords, as the settings spell them. */
  public Set<String> secretFiles() {
    return Set.copyOf(secretFiles);
  }

  /** {@code key} is that of the table, and empty for the whole file. */
  private Object value(YamlNode node, String key) {
    Setting setting = KEYS.setting(key);
    if (setting != null && setting.kind() == Kind.ARGUMENTS) {
      return arguments(node);
    }
    return switch (node) {
      case Scalar scalar -> scalar(scalar, setting);
      case Items list -> list.items().stream().map(item -> value(item, key)).toList();
      case Entries entries -> section(entries, key, setting);
    };
  }

  private Object section(Entries entries, String key, @Nullable Setting setting) {
    boolean ofList = !KEYS.namesIn(key + "[].").isEmpty();
    String prefix = key.isEmpty() ? "" : key + (ofList ? "[]." : ".");
    Map<String, Object> section = new LinkedHashMap<>();
    for (Entry entry : entries.entries()) {
      String name = entry.key().text();
      String where = " at line " + entry.key().line();
      if (KEYS.setting(prefix + name) != null || !KEYS.namesIn(prefix + name + ".").isEmpty()) {
        Object value = value(entry.value(), prefix + name);
        section.put(section.containsKey(name) ? name + where : name, value);
      } else if (setting != null && KEYS.namesIn(prefix).isEmpty() && faults.isEmpty()) {
        // Labels and weights have keys of the user's choice.
        section.put(name, value(entry.value(), key));
      } else {
        // A slip of a known key is worth showing. Another key may be a part of a password.
        boolean slip = Nearest.to(name, KEYS.namesIn(prefix)) != null || name.equals("password");
        section.put(slip ? name : HIDDEN + where, hide(entry.value()));
      }
    }
    return section;
  }

  private Object arguments(YamlNode node) {
    List<String> words = new ArrayList<>();
    for (YamlNode item : node instanceof Items list ? list.items() : List.of(node)) {
      words.add(
          words.isEmpty() && item instanceof Scalar program && isPlainWord(program)
              ? show(program.text())
              : hide(item));
    }
    return words;
  }

  private String scalar(Scalar scalar, @Nullable Setting setting) {
    String value = scalar.text();
    if (scalar.isNothing()) {
      return "null";
    }
    if (setting == null) {
      return Value.isOff(value) || isHarmless(value) ? value : hide(scalar);
    }
    if (SECRET_FILES.contains(setting.name())) {
      secretFiles.add(value);
      return isFile.test(value) || SYSTEM_PATH.matcher(value).matches()
          ? show(value)
          : hide(scalar);
    }
    return switch (setting.name()) {
      case "http" -> url(scalar);
      // The Host header, and names of Secrets, in whose place a password may stand.
      case "host", "secret", "passwordSecret" -> value.isEmpty() ? value : hide(scalar);
      default -> mayShow(scalar, setting) ? show(value) : hide(scalar);
    };
  }

  /** In a file with faults a value may be anything, since a reader stops at its first fault. */
  private boolean mayShow(Scalar scalar, Setting setting) {
    return faults.isEmpty()
        || isHarmless(scalar.text())
        || setting.choices().contains(scalar.text())
        || (FREE_TEXT.contains(setting.kind()) && isPlainWord(scalar));
  }

  private boolean isPlainWord(Scalar scalar) {
    return WORD.matcher(scalar.text()).matches()
        && faults.size() <= Faults.MAX_TOLD
        && faults.stream()
            .noneMatch(it -> it.line() == scalar.line() && !it.problem().equals(Section.MISSING));
  }

  private static boolean isHarmless(String value) {
    return SHORT_NUMBER.matcher(value).matches()
        || ServiceIp.parse(value.replaceFirst("/[0-9]{1,3}$", "")) != null;
  }

  private String url(Scalar scalar) {
    Matcher url = URL.matcher(scalar.text());
    if (!url.matches() || scalar.text().contains("@")) {
      return hide(scalar);
    }
    if (url.group(2) == null) {
      return scalar.text();
    }
    hidden.add(url.group(2));
    return url.group(1) + "/" + HIDDEN;
  }

  private String show(String value) {
    shown.add(value);
    return value;
  }

  private String hide(YamlNode node) {
    switch (node) {
      case Scalar scalar -> hidden.add(scalar.text());
      case Items list -> list.items().forEach(this::hide);
      case Entries section -> section.entries().forEach(entry -> hide(entry.value()));
    }
    return HIDDEN;
  }
}
