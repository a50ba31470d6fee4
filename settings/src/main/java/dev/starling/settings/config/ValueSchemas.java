package dev.starling.settings.config;

import static java.util.stream.Collectors.joining;

import dev.starling.core.step.time.Durations;
import dev.starling.settings.config.Setting.Kind;
import dev.starling.settings.config.bgp.AnnounceReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The JSON Schemas of values without sections. Each accepts all spellings that {@link Value} reads,
 * so an editor never marks a good file.
 */
final class ValueSchemas {
  private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
  private static final String IP =
      "(" + OCTET + "(\\." + OCTET + "){3}|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*)(/[0-9]+)?";
  private static final String NUMBER = "[-+]?[0-9][0-9_]*(\\.0*)?|0x[0-9a-fA-F]+|0o[0-7]+";
  private static final String DURATION =
      "([0-9.]+\\s*(" + anyCase(Durations.UNITS.keySet()) + ")\\s*)+|P[0-9.DTHMS]+";
  private static final List<String> SCALAR = List.of("string", "number", "boolean");

  private ValueSchemas() {}

  /** Returns the schema of a setting's value, without {@code null} for its default. */
  static Map<String, Object> of(Setting setting) {
    return switch (setting.kind()) {
      case NAME, TEXT, BFD -> schema("type", SCALAR, "maxLength", setting.max());
      case ADDRESS -> hinted("Give an IP address.", text(setting, IP));
      case INTEGER, REMOTE_AS -> integer(setting);
      case DURATION -> duration(setting);
      case FLAG, FLAG_OR_SECTION -> flag();
      case CHOICE -> choice(setting.words());
      case NAMES -> names(setting);
      case ADDRESSES -> addresses(setting);
      case PORTS, STATUS_CODES ->
          list(
              setting,
              List.of("string", "integer"),
              schema("type", List.of("string", "integer"), "minimum", 1, "maximum", 65_535));
      case ARGUMENTS -> arguments(setting);
      case LABELS -> schema("type", List.of("object", "array"), "maxItems", 0);
      case WEIGHTS -> schema("type", List.of("object"), "additionalProperties", integer(setting));
      case SECTIONS -> list(setting, List.of("object"), schema());
    };
  }

  /** Returns the schema of {@code off} and its synonyms. */
  static Map<String, Object> off() {
    var words = schema("type", List.of("string"), "pattern", whole(anyCase(Value.OFF)));
    return orOneOf(List.of(0, false), "Give a section, or off.", words);
  }

  /** Returns a map of the alternating keywords and values, in their order. */
  static Map<String, Object> schema(Object... pairs) {
    Map<String, Object> schema = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      schema.put((String) pairs[i], pairs[i + 1]);
    }
    return schema;
  }

  /** Adds a type to those that {@code schema} accepts. */
  static Map<String, Object> alsoOfType(String type, Map<String, Object> schema) {
    List<Object> types = new ArrayList<>((List<?>) schema.getOrDefault("type", List.of()));
    if (!types.contains(type)) {
      types.add(type);
    }
    schema.put("type", types);
    return schema;
  }

  /** The words that the setting's reader takes in the place of its form. */
  private static Collection<String> words(Setting setting) {
    if (setting.kind() == Kind.REMOTE_AS) {
      return setting.choices();
    }
    return switch (setting.name()) {
      case "drain", "stallGrace", "restartGrace" -> Value.OFF;
      case "failback" -> List.of("never");
      case "autoRotate" -> List.of("");

      case "source" -> setting.key().startsWith("bgp.") ? List.of("bind") : List.of();
      default -> setting.equals(Settings.HTTP_ADDRESS) ? List.of("localhost") : setting.words();
    };
  }

  private static Map<String, Object> text(Setting setting, String form) {
    Collection<String> words = words(setting);
    String pattern = whole(words.isEmpty() ? form : form + "|" + anyCase(words));
    return schema("type", List.of("string"), "pattern", pattern);
  }

  private static Map<String, Object> integer(Setting setting) {
    Map<String, Object> schema = alsoOfType("integer", text(setting, NUMBER));
    schema.putAll(schema("minimum", setting.min(), "maximum", setting.max()));
    return hinted("Give a whole number.", schema);
  }

  private static Map<String, Object> duration(Setting setting) {
    String hint = "Give a duration with a unit, such as 200ms or 30s.";
    if (setting.min() > 0) {
      return hinted(hint, text(setting, DURATION));
    }
    List<Object> values = words(setting).contains("off") ? List.of(0, false) : List.of(0);
    return orOneOf(values, hint, text(setting, DURATION + "|0"));
  }

  /** Adds values that YAML does not read as text: 0, and perhaps false. */
  private static Map<String, Object> orOneOf(
      List<Object> values, String hint, Map<String, Object> schema) {
    schema.put("if", schema("type", List.of("integer", "boolean")));
    schema.put("then", hinted(hint, schema("enum", values)));
    alsoOfType("integer", hinted(hint, schema));
    return values.contains(false) ? alsoOfType("boolean", schema) : schema;
  }

  /** The YAML language server shows this keyword in the place of a long pattern. */
  private static Map<String, Object> hinted(String hint, Map<String, Object> schema) {
    schema.put("errorMessage", hint);
    return schema;
  }

  private static Map<String, Object> flag() {
    String words = anyCase(Stream.concat(Value.TRUE.stream(), Value.FALSE.stream()).toList());
    List<String> types = List.of("boolean", "string", "integer");
    var flag = schema("type", types, "pattern", whole(words), "minimum", 0, "maximum", 1);
    return hinted("Give true or false.", flag);
  }

  /** Editors complete the {@code enum}, and the pattern admits its words in another case. */
  private static Map<String, Object> choice(List<String> words) {
    var forms = List.of(schema("enum", words), schema("pattern", whole(anyCase(words))));
    return schema("type", List.of("string"), "anyOf", forms);
  }

  private static Map<String, Object> names(Setting setting) {
    if (setting.name().equals("announce")) {
      return list(setting, List.of("string"), choice(AnnounceReader.WAYS));
    }
    Map<String, Object> schema = list(setting, SCALAR, schema("type", SCALAR));
    return setting.name().equals("nodeSelector") ? alsoOfType("object", schema) : schema;
  }

  private static Map<String, Object> addresses(Setting setting) {
    Map<String, Object> item = schema("type", List.of("string"), "pattern", whole(IP));
    Map<String, Object> schema =
        list(setting, List.of("string"), hinted("Give an IP address.", item));
    schema.putAll(text(setting, "[,\\s]*(" + IP + "([,\\s]+|$))*"));
    return hinted("Give a list of IP addresses.", alsoOfType("array", schema));
  }

  private static Map<String, Object> arguments(Setting setting) {
    Map<String, Object> argument = alsoOfType("null", schema("type", SCALAR));
    Map<String, Object> schema = list(setting, SCALAR, argument);
    // Text in the place of the list is one program, and no command line.
    schema.put("pattern", whole("[^\\s|&;<>,`]+"));
    return hinted("Give the program and each argument as elements of a list.", schema);
  }

  /** {@code single} has the types of a value that stands for a list. */
  private static Map<String, Object> list(
      Setting setting, List<String> single, Map<String, Object> item) {
    // A node's own entry does not count.
    long max = setting.max() + (setting.equals(Settings.PEERS) ? 1 : 0);
    Map<String, Object> schema = schema("type", single, "items", item, "maxItems", max);
    if (setting.required()) {
      schema.put("minItems", setting.min());
    }
    return alsoOfType("array", schema);
  }

  private static String whole(String form) {
    return "^\\s*(" + form + ")\\s*$";
  }

  /** JSON Schema's regular expressions have no flag to ignore case. */
  private static String anyCase(Collection<String> words) {
    return words.stream()
        .sorted()
        .map(word -> word.chars().mapToObj(ValueSchemas::anyCase).collect(joining()))
        .collect(joining("|"));
  }

  private static String anyCase(int c) {
    String letter = Character.toString(c);
    return c >= 'a' && c <= 'z' ? "[" + letter + (char) Character.toUpperCase(c) + "]" : letter;
  }
}
