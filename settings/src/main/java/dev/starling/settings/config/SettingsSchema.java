package dev.starling.settings.config;

import static dev.starling.settings.config.SettingsFeatures.KEYS;
import static dev.starling.settings.config.ValueSchemas.alsoOfType;
import static dev.starling.settings.config.ValueSchemas.schema;

import dev.starling.settings.config.Setting.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Derives a JSON Schema from the table of settings. It has the keys and the forms of values, and no
 * rule that involves two settings. It uses draft 7, which most editors support.
 */
public final class SettingsSchema {
  private final Map<String, Object> definitions = new TreeMap<>();

  private SettingsSchema() {}

  /** Returns the schema as maps, lists and plain values. */
  public static Map<String, Object> create() {
    var builder = new SettingsSchema();
    Map<String, Object> root = schema("$schema", "http://json-schema.org/draft-07/schema#");
    root.put("title", "Starling settings");
    root.put("description", "The settings of a speaker. 'starling check' applies further rules.");
    root.putAll(builder.section(""));
    root.put("definitions", builder.definitions);
    return root;
  }

  /** {@code prefix} is what the keys of the section start with, such as {@code peers[].}. */
  private Map<String, Object> section(String prefix) {
    Map<String, Object> properties = new LinkedHashMap<>();
    List<String> required = new ArrayList<>();
    for (String name : KEYS.namesIn(prefix)) {
      Setting setting = KEYS.setting(prefix + name);
      properties.put(name, setting == null ? subsection(prefix, name) : value(setting));
      if (setting != null && setting.required()) {
        required.add(name);
      }
    }

    Map<String, Object> section = schema("type", List.of("object"), "properties", properties);
    Map<String, Object> patterns = dottedKeys(prefix, "");
    if (prefix.isEmpty()) {
      patterns.put("^x-", schema("description", "Ignored, so it can hold YAML anchors."));
    }
    if (!patterns.isEmpty()) {
      section.put("patternProperties", patterns);
    }
    if (!required.isEmpty()) {
      section.put("required", required);
    }
    section.put("additionalProperties", false);
    return section;
  }

  /** Keys such as {@code http.port} are patterns, so that editors do not propose them. */
  private static Map<String, Object> dottedKeys(String prefix, String path) {
    Map<String, Object> patterns = new LinkedHashMap<>();
    for (String name : KEYS.namesIn(prefix + path)) {
      if (!path.isEmpty()) {
        String target = pointer(prefix + path) + "/properties/" + name;
        patterns.put("^" + (path + name).replace(".", "\\.") + "$", schema("$ref", target));
      }
      patterns.putAll(dottedKeys(prefix, path + name + "."));
    }
    return patterns;
  }

  private Map<String, Object> subsection(String prefix, String name) {
    Map<String, Object> section = section(prefix + name + ".");
    if (name.equals("connections")) {
      section.putAll(alsoOfType("object", ValueSchemas.off()));
    }
    return define(prefix + name + ".", alsoOfType("null", section));
  }

  private Map<String, Object> value(Setting setting) {
    Map<String, Object> value = schema("description", description(setting));
    value.putAll(ValueSchemas.of(setting));
    String element = setting.key() + "[].";
    if (setting.kind() == Kind.SECTIONS) {
      Map<String, Object> item = element(element);
      value.put("items", item);
      // One section stands for a list of one, and an empty section for an empty list.
      value.putAll(schema("if", schema("type", "object", "minProperties", 1), "then", item));
    } else if (setting.kind() == Kind.FLAG_OR_SECTION) {
      String options = setting.key() + ".";
      value.putAll(schema("if", schema("type", "object")));
      value.put("then", define(options, section(options)));
      alsoOfType("object", value);
    } else if (!KEYS.namesIn(element).isEmpty()) {
      Map<String, Object> item = schema("if", schema("type", "object"), "then", element(element));
      item.put("else", value.getOrDefault("items", true));
      value.put("items", item);
    }

    Object byDefault = defaultOf(setting);
    if (byDefault != null) {
      value.put("default", byDefault);
    }
    return setting.required() ? value : alsoOfType("null", value);
  }

  private Map<String, Object> element(String prefix) {
    Map<String, Object> section = section(prefix);
    return define(prefix, section.containsKey("required") ? section : alsoOfType("null", section));
  }

  private Map<String, Object> define(String prefix, Map<String, Object> section) {
    definitions.put(nameOf(prefix), section);
    return schema("$ref", pointer(prefix));
  }

  private static String pointer(String prefix) {
    return "#/definitions/" + nameOf(prefix);
  }

  private static String nameOf(String prefix) {
    return prefix.substring(0, prefix.length() - 1).replace("[]", "");
  }

  /** Editors insert the default, so it must be a value of the setting. */
  private static @Nullable Object defaultOf(Setting setting) {
    String text = setting.defaultText();
    if (text == null) {
      return null;
    }
    return switch (setting.kind()) {
      case FLAG, FLAG_OR_SECTION, BFD -> Boolean.valueOf(text);
      case INTEGER -> Long.valueOf(text);
      case NAMES, SECTIONS -> null;
      default -> text;
    };
  }

  private static String description(Setting setting) {
    String limits = setting.limits().isEmpty() ? "" : " (" + setting.limits() + ")";
    String text =
        setting.doc()
            + "\n\nValue: "
            + setting.form()
            + limits
            + (setting.required() ? ". Required." : ". Default: " + setting.fallback() + ".")
            + (setting.live() ? "" : " A change needs a restart.");
    // The links of the manual are relative.
    return text.replaceAll("\\[([^\\[\\]]+)]\\([^)]+\\)", "$1");
  }
}
