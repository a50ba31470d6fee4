package dev.starling.settings.config;

import dev.starling.settings.config.bgp.ForeignKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a settings file may have, and the hints for one that it may not. A {@link Section}
 * gets them from its reader: the optional features add keys, and read sections themselves.
 */
final class KnownKeys {
  /** For a single value, such as an annotation's, which has no sections. */
  static final KnownKeys NONE = new KnownKeys(List.of(), List.of());

  private final List<Setting> table;
  private final Map<String, List<String>> names;
  private final List<Map<String, List<String>>> foreign;

  /** {@code foreign} has each feature's advice on the keys of other products. */
  KnownKeys(List<Setting> table, List<Map<String, List<String>>> foreign) {
    this.table = table;
    this.names = namesByPrefix(table);
    this.foreign = foreign;
  }

  /** Returns advice if the unknown key is one of another product; otherwise null. */
  @Nullable Advice adviceOnForeign(String prefix, String key) {
    return ForeignKeys.advice(prefix, key, foreign);
  }

  /** Returns the keys that can be written with dots at the top of the file. */
  List<String> outsideLists() {
    return table.stream().map(Setting::key).filter(key -> !key.contains("[]")).toList();
  }

  /** Whether a dot may follow the key, as in {@code http.port}. */
  boolean isSection(String key) {
    return !key.endsWith("[]")
        && table.stream().anyMatch(setting -> setting.key().startsWith(key + "."));
  }

  /** Where a key of another section belongs, the nearest section first; null if that is unclear. */
  @Nullable String elsewhere(String name, String prefix) {
    List<String> keys =
        table.stream()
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

  /** The row with this key; null if the key only holds others. */
  @Nullable Setting setting(String key) {
    return table.stream().filter(it -> it.key().equals(key)).findFirst().orElse(null);
  }

  /** The names in a section, in the order of the table. */
  List<String> namesIn(String prefix) {
    return names.getOrDefault(prefix, List.of());
  }

  private static Map<String, List<String>> namesByPrefix(List<Setting> table) {
    Map<String, List<String>> all = new HashMap<>();
    for (Setting setting : table) {
      String prefix = "";
      for (String name : setting.key().split("\\.", -1)) {
        List<String> names = all.computeIfAbsent(prefix, _ -> new ArrayList<>());
        if (!name.endsWith("[]") && !names.contains(name)) {
          names.add(name);
        }
        prefix += name + ".";
      }
    }
    all.replaceAll((_, names) -> List.copyOf(names));
    return all;
  }
}
