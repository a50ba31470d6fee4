package dev.starling.settings.config;

import dev.starling.core.step.time.Durations;
import dev.starling.settings.config.Setting.Kind;
import dev.starling.settings.config.yaml.Faults;
import dev.starling.settings.config.yaml.Mistakes;
import dev.starling.settings.config.yaml.Mistakes.Cause;
import dev.starling.settings.config.yaml.YamlNode;
import dev.starling.settings.config.yaml.YamlNode.Entries;
import dev.starling.settings.config.yaml.YamlNode.Items;
import dev.starling.settings.config.yaml.YamlNode.Scalar;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of a setting, or an element of its list, at its place in the file. A method returns
 * null, or no element, if the value is absent or after it has noted a fault.
 */
public final class Value {
  private static final int MAX_LINK_NAME = 15;
  static final Set<String> TRUE = Set.of("true", "yes", "on", "y", "1");
  static final Set<String> FALSE = Set.of("false", "no", "off", "n", "0");

  /** The words that turn a duration or a section off. */
  static final Set<String> OFF = Set.of("0", "off", "false", "no");

  /** Helm writes whole numbers as 4.0 at times. No leading zero: YAML 1.1 reads that as octal. */
  private static final Pattern INTEGER =
      Pattern.compile("([-+]?(?:0|[1-9][0-9_]*))(?:\\.0*)?|0x(\\p{XDigit}+)|0o([0-7]+)");

  /** Quotes inside the value, as a template leaves them that quotes twice or prints Python 2. */
  private static final Pattern QUOTED = Pattern.compile("u?'.*'|\".*\"");

  private final @Nullable YamlNode node;
  private final Setting setting;
  private final Place place;

  /**
   * Where the faults of a value are noted.
   *
   * @param origin goes before each problem; empty for a value of the file
   */
  record Place(YamlNode node, String path, String origin, KnownKeys keys, Faults faults) {}

  Value(@Nullable YamlNode node, Setting setting, Place place) {
    this.node = node;
    this.setting = setting;
    this.place = place;
  }

  /** Returns a value that does not come from the file. */
  static Value of(String text, Setting setting, Faults faults) {
    var node = new Scalar(1, 1, text, /* plain= */ false);
    return new Value(node, setting, new Place(node, "", "", KnownKeys.NONE, faults));
  }

  static boolean isOff(String word) {
    return OFF.contains(word.strip().toLowerCase(Locale.ROOT));
  }

  /** Returns a part of this value. {@code suffix} extends the path. */
  public Value part(YamlNode part, String suffix) {
    return new Value(part, setting, new Place(part, path() + suffix, "", place.keys, place.faults));
  }

  /** Returns this value for a look ahead, which notes no fault. */
  public Value quietly() {
    return new Value(node, setting, new Place(place.node, path(), "", place.keys, new Faults()));
  }

  public @Nullable YamlNode node() {
    return node;
  }

  public Setting setting() {
    return setting;
  }

  public String path() {
    return place.path;
  }

  public int line() {
    return place.node.line();
  }

  public boolean isPresent() {
    return node != null;
  }

  /** Whether it is absent, null or a list without elements. */
  public boolean isEmpty() {
    return node == null || node.isEmpty();
  }

  /** The value as a fault shows it. */
  public String what() {
    return Objects.requireNonNull(node).what();
  }

  /** The unchecked text without white space around it; empty unless it is a single value. */
  public String raw() {
    return node instanceof Scalar scalar ? scalar.text().strip() : "";
  }

  /** Notes a fault at the value, or at its section if it is absent. */
  public void fault(String problem, String remedy) {
    place.faults.add(place.node, path(), place.origin + problem, remedy);
  }

  /**
   * Notes that the caller does not apply this value. Use it in place of {@link #fault} if any
   * release has accepted the value. A refusal would leave a running speaker alone, and then stop
   * each host at its next boot.
   *
   * @param cause a clause that does not quote the file, because the status shows it
   */
  public void leaveOut(String cause, String remedy) {
    place.faults.leaveOut(place.node, path(), cause, remedy);
  }

  /** Notes a fault in which {@code problem} follows the value. */
  public void refuse(String problem, String remedy) {
    fault(what() + " " + problem, remedy);
  }

  /** Notes that an earlier value is the same. */
  public void refuseRepeat() {
    refuse("is given twice", "keep one of them");
  }

  void refuseRepeat(int firstLine) {
    refuse("is given twice", "keep one of them (line " + firstLine + ")");
  }

  /** Adds {@code key} to those that were read, by line. Notes a fault if it is a repeat. */
  public <K> boolean addUnique(K key, Map<K, Integer> lines) {
    Integer first = lines.putIfAbsent(key, line());
    if (first != null) {
      refuseRepeat(first);
    }
    return first == null;
  }

  /** Reads the keys of an element of a list. */
  public Section section() {
    return new Section(place.node, setting.key() + "[].", path(), place.keys, place.faults);
  }

  /** As {@link Section#confidential}, for an element of a list. */
  public @Nullable Section confidential(String example) {
    return Section.refuseIfText(node, path(), example, place.faults)
        ? null
        : part(Section.orEmpty(node), "").section().ifReadable();
  }

  /** As {@link #name(long)}, within the limit of the setting. */
  public @Nullable String name() {
    return name(setting.max());
  }

  /** A name that other nodes compare with theirs. */
  public @Nullable String name(long maxBytes) {
    String text = checked(word("a name"), "a name", maxBytes);
    if (text != null && text.codePoints().anyMatch(Value::breaksAName)) {
      int unseen = text.codePoints().filter(Value::breaksAName).findFirst().orElseThrow();
      refuse("has " + Faults.nameOf(unseen), "remove it");
      return null;
    }
    if (text != null && QUOTED.matcher(text).matches()) {
      refuse("has quotes as part of the name", "remove them");
      return null;
    }
    return text;
  }

  /** A name that only people read, so it may have spaces and any quotes. */
  public @Nullable String label() {
    String given = expanded("a name");
    String text = checked(given == null ? null : given.strip(), "a name", setting.max());
    if (text != null && text.codePoints().anyMatch(c -> Faults.unseen(c) && !isJoiner(c))) {
      refuse("has control characters", "use none");
      return null;
    }
    return text;
  }

  /** The name of a network interface, by the kernel's rule (dev_valid_name). */
  public @Nullable String linkName() {
    String text = name(Integer.MAX_VALUE);
    if (text == null) {
      return null;
    }
    boolean tooLong = text.getBytes(StandardCharsets.UTF_8).length > MAX_LINK_NAME;
    if (tooLong || text.equals(".") || text.equals("..") || text.matches(".*[/:].*")) {
      String remedy = "1 to 15 bytes without / and :, as `ip link` prints it";
      refuse("is not an interface name", remedy);
      return null;
    }
    return text;
  }

  /** As {@link #text(String, long)}, within the limit of the setting. */
  public @Nullable String text(String wanted) {
    return text(wanted, setting.max());
  }

  /** Any text without control characters. */
  public @Nullable String text(String wanted, long maxBytes) {
    String text = checked(unquoted(wanted), wanted, maxBytes);
    return text != null && text.startsWith("~/") ? explain(Mistakes.TILDE) : text;
  }

  /** A regular expression, in which {@code $} and braces are no sign of a template. */
  @Nullable String regex(long maxBytes) {
    String wanted = "a regular expression";
    if (node instanceof Scalar scalar && scalar.text().contains("{{")) {
      return explain(Mistakes.TEMPLATE);
    }
    return checked(scalar(wanted), wanted, maxBytes);
  }

  private @Nullable String checked(@Nullable String text, String wanted, long maxBytes) {
    if (text == null) {
      return null;
    }
    if (text.isEmpty()) {
      fault("is empty", "give " + wanted);
    } else if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)
        || text.codePoints().anyMatch(Character::isISOControl)) {
      refuse("has control characters", "use none");
    } else if (text.getBytes(StandardCharsets.UTF_8).length > maxBytes) {
      refuse("is too long", "at most " + maxBytes + " bytes");
    } else {
      return text;
    }
    return null;
  }

  public @Nullable Integer integer() {
    Long number = number();
    return number == null ? null : Integer.valueOf(Math.toIntExact(number));
  }

  /** As {@link #integer}, for a setting whose limits exceed an {@code int}. */
  public @Nullable Long number() {
    String wanted = "a number from " + setting.limits();
    String text = word(wanted);
    if (text == null) {
      return null;
    }
    Matcher form = INTEGER.matcher(text);
    if (!form.matches()) {
      boolean octal = text.matches("0[0-9]+");
      String problem =
          octal ? " has a leading zero, which may mean octal" : " is not a whole number";
      fault(what() + problem, "give " + wanted);
      return null;
    }
    long number = text.length() > 15 ? Long.MAX_VALUE : number(form);
    if (number < setting.min() || number > setting.max()) {
      fault(Faults.visible(text, 30) + " is out of range", "give " + wanted);
      return null;
    }
    return number;
  }

  private static long number(Matcher form) {
    if (form.group(1) != null) {
      return Long.parseLong(form.group(1).replace("_", ""));
    }
    return form.group(2) != null
        ? Long.parseLong(form.group(2), 16)
        : Long.parseLong(form.group(3), 8);
  }

  public @Nullable Duration duration() {
    return duration(setting.exampleDuration());
  }

  @Nullable Duration duration(String example) {
    String wanted = setting.limits() + ", such as " + example;
    String text = word(wanted);
    if (text == null) {
      return null;
    }
    Duration duration = Durations.parse(text.replaceAll("\\h", " "));
    if (duration == null) {
      String remedy = "give " + wanted + " (units: ms, s, m, h, d)";
      fault(what() + whyNoDuration(text), remedy);
    } else if (duration.toMillis() < setting.min() || duration.toMillis() > setting.max()) {
      fault(Faults.visible(text, 30) + " is out of range", "give " + wanted);
    } else if (duration.toNanosPart() % 1_000_000 != 0) {
      refuse("has a fraction of a millisecond", "round it");
    } else {
      return duration;
    }
    return null;
  }

  private static String whyNoDuration(String text) {
    if (text.matches("[0-9.]+")) {
      return " has no unit";
    }
    if (text.matches("[0-9]+,[0-9].*")) {
      return " has a comma, which may mark decimals or thousands";
    }
    return text.matches("[0-9.]+ *M") ? " may mean minutes or months" : " is not a duration";
  }

  public @Nullable Boolean flag() {
    String text = word("true or false");
    if (text == null) {
      return null;
    }
    String word = text.toLowerCase(Locale.ROOT);
    if (TRUE.contains(word) || FALSE.contains(word)) {
      return TRUE.contains(word);
    }
    refuse("is not a boolean", "give true or false");
    return null;
  }

  public @Nullable String choice(String... words) {
    String wanted = String.join(" or ", words);
    String text = word(wanted);
    if (text == null) {
      return null;
    }
    String word = text.toLowerCase(Locale.ROOT);
    if (List.of(words).contains(word)) {
      return word;
    }
    refuse("is unknown", "give " + wanted);
    return null;
  }

  /** A value in which white space at either end, no-break spaces too, means nothing. */
  public @Nullable String word(String wanted) {
    String text = unquoted(wanted);
    return text == null ? null : trimmed(text);
  }

  private static String trimmed(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isSpace(text.charAt(start))) {
      start++;
    }
    while (end > start && isSpace(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  private @Nullable String unquoted(String wanted) {
    String text = expanded(wanted);
    return text != null && Mistakes.hasTypographicQuotes(trimmed(text))
        ? explain(Mistakes.TYPOGRAPHIC_QUOTES)
        : text;
  }

  private @Nullable String expanded(String wanted) {
    String text = scalar(wanted);
    return text != null && Mistakes.isTemplate(trimmed(text))
        ? explain(Mistakes.ofTemplate(trimmed(text)))
        : text;
  }

  /** The text, without the line break at the end of a block scalar. */
  private @Nullable String scalar(String wanted) {
    if (node instanceof Scalar scalar && !scalar.isNothing()) {
      return scalar.text().endsWith("\n") ? scalar.text().stripTrailing() : scalar.text();
    }
    if (node instanceof Scalar scalar && scalar.text().isEmpty()) {
      fault("has no value, as after an unset template variable", "give " + wanted);
    } else if (node != null) {
      fault("is " + what(), "give " + wanted);
    }
    return null;
  }

  private @Nullable String explain(Cause cause) {
    refuse("has " + cause.what(), cause.remedy());
    return null;
  }

  /** The elements of a list whose length is within the limits; none after a fault. */
  public List<Value> items() {
    return items(0);
  }

  /**
   * As {@link #items()}.
   *
   * @param spare how many elements beyond the limit the caller may skip
   */
  List<Value> items(int spare) {
    List<YamlNode> items = node == null ? null : elements(node);
    if (items == null) {
      return List.of();
    }
    if (items.size() < setting.min()) {
      fault("is an empty list", emptyRemedy());
      return List.of();
    }
    if (items.size() > setting.max() + spare) {
      fault(items.size() + " elements", "at most " + setting.max());
      return List.of();
    }
    List<Value> values = new ArrayList<>();
    for (YamlNode item : items) {
      values.add(part(item, "[" + values.size() + "]"));
    }
    return values;
  }

  /** As {@link #items()}, with the path of the whole list in the faults. */
  public List<Value> unnumberedItems() {
    return items().stream().map(item -> part(item.place.node, "")).toList();
  }

  /** Reads each element, and returns the results that are not null. */
  public <T> List<T> each(Function<Value, @Nullable T> reader) {
    List<T> results = new ArrayList<>();
    for (Value item : items()) {
      T result = reader.apply(item);
      if (result != null) {
        results.add(result);
      }
    }
    return List.copyOf(results);
  }

  /** As {@link #items()}, but leaves text whole and unshown, for {@link #confidential}. */
  public List<Value> entries() {
    return node instanceof Scalar ? List.of(part(node, "[0]")) : items();
  }

  /** One value stands for a list of one, and text with commas for a list of its parts. */
  private @Nullable List<YamlNode> elements(YamlNode node) {
    boolean sections = setting.kind() == Kind.SECTIONS;
    if (node instanceof Items list) {
      return list.items();
    }
    if (node instanceof Entries section && sections) {
      return section.entries().isEmpty() ? List.of() : List.of(node);
    }
    if (node instanceof Scalar scalar && !scalar.isNothing()) {
      if (setting.equals(KubernetesSettings.EXCLUDE_INTERFACES)) {
        return List.of(node);
      }
      if (expanded("") == null) {
        return null;
      }
      if (scalar.text().startsWith("[")) {
        refuse("is a list in quotes", "remove the outer quotes");
        return null;
      }
      if (!sections) {
        return parts(scalar);
      }
    }
    fault("is " + what(), "give a " + setting.form());
    return null;
  }

  private List<YamlNode> parts(Scalar scalar) {
    // A range may have spaces around its hyphen, and "192.0.2.1 dev eth0" is one wrong address.
    boolean spaces =
        !setting.equals(KubernetesSettings.POOL_ADDRESSES)
            && (setting.kind() == Kind.NAMES || !scalar.text().matches("(?s).* (-|dev) .*"));
    return Pattern.compile(spaces ? "[,\\s]" : "[,\\n]")
        .splitAsStream(scalar.text())
        .filter(part -> !part.isBlank())
        .limit(Settings.MAX_IPS + 1)
        .<YamlNode>map(
            part -> new Scalar(scalar.line(), scalar.column(), part.strip(), /* plain= */ false))
        .toList();
  }

  private String emptyRemedy() {
    return setting.required()
        ? "give at least one element"
        : "give at least one element, or leave the key out for " + setting.fallback();
  }

  /** A name is compared with what another file says: what nobody sees must not part the two. */
  private static boolean breaksAName(int c) {
    return isSpace(c) || Character.isISOControl(c) || Character.getType(c) == Character.FORMAT;
  }

  /** Emoji and Persian words need U+200C and U+200D. */
  private static boolean isJoiner(int c) {
    return c == 0x200c || c == 0x200d;
  }

  private static boolean isSpace(int c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c);
  }
}
