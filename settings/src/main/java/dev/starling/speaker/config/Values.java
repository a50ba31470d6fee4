package dev.starling.speaker.config;

import dev.starling.speaker.config.Setting.Kind;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.Mistakes;
import dev.starling.speaker.config.yaml.Mistakes.Cause;
import dev.starling.speaker.config.yaml.YamlNode;
import dev.starling.speaker.config.yaml.YamlNode.Entries;
import dev.starling.speaker.config.yaml.YamlNode.Items;
import dev.starling.speaker.config.yaml.YamlNode.Scalar;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/** Reads single values and lists. What returns null, or no element, has noted a fault. */
@Internal
public final class Values {
  private static final int MAX_LINK_NAME = 15;
  private static final Set<String> TRUE = Set.of("true", "yes", "on", "y", "1");
  private static final Set<String> FALSE = Set.of("false", "no", "off", "n", "0");

  /** Helm writes whole numbers as 4.0 at times. No leading zero: YAML 1.1 reads that as octal. */
  private static final Pattern INTEGER =
      Pattern.compile("([-+]?(?:0|[1-9][0-9_]*))(?:\\.0*)?|0x(\\p{XDigit}+)|0o([0-7]+)");

  /** Quotes inside the value, as a template leaves them that quotes twice or prints Python 2. */
  private static final Pattern QUOTED = Pattern.compile("u?'.*'|\".*\"");

  private final Faults faults;

  public Values(Faults faults) {
    this.faults = faults;
  }

  /** A name that other nodes compare with theirs. */
  public @Nullable String name(YamlNode node, String path, long maxBytes) {
    String text = checked(node, word(node, path, "a name"), path, "a name", maxBytes);
    if (text != null && text.codePoints().anyMatch(Values::breaksAName)) {
      int unseen = text.codePoints().filter(Values::breaksAName).findFirst().orElseThrow();
      faults.add(node, path, node.what() + " has " + Faults.nameOf(unseen), "remove it");
      return null;
    }
    if (text != null && QUOTED.matcher(text).matches()) {
      faults.add(node, path, node.what() + " has quotes as part of the name", "remove them");
      return null;
    }
    return text;
  }

  /** A name that only people read, so it may have spaces and any quotes. */
  public @Nullable String label(YamlNode node, String path, long maxBytes) {
    String given = expanded(node, path, "a name");
    String text = checked(node, given == null ? null : given.strip(), path, "a name", maxBytes);
    if (text != null && text.codePoints().anyMatch(c -> Faults.unseen(c) && !isJoiner(c))) {
      faults.add(node, path, node.what() + " has control characters", "use none");
      return null;
    }
    return text;
  }

  /** The name of a network interface, by the kernel's rule (dev_valid_name). */
  @Nullable String linkName(YamlNode node, String path) {
    String text = name(node, path, Integer.MAX_VALUE);
    if (text == null) {
      return null;
    }
    boolean tooLong = text.getBytes(StandardCharsets.UTF_8).length > MAX_LINK_NAME;
    if (tooLong || text.equals(".") || text.equals("..") || text.matches(".*[/:].*")) {
      String remedy = "1 to 15 bytes without / and :, as `ip link` prints it";
      faults.add(node, path, node.what() + " is no interface name", remedy);
      return null;
    }
    return text;
  }

  /** Any text without control characters. */
  public @Nullable String text(YamlNode node, String path, String wanted, long maxBytes) {
    String text = checked(node, unquoted(node, path, wanted), path, wanted, maxBytes);
    return text != null && text.startsWith("~/") ? refuse(node, path, Mistakes.TILDE) : text;
  }

  /** A regular expression, in which {@code $} and braces are no sign of a template. */
  @Nullable String regex(YamlNode node, String path, long maxBytes) {
    String wanted = "a regular expression";
    if (node instanceof Scalar scalar && scalar.text().contains("{{")) {
      return refuse(node, path, Mistakes.TEMPLATE);
    }
    return checked(node, scalar(node, path, wanted), path, wanted, maxBytes);
  }

  private @Nullable String checked(
      YamlNode node, @Nullable String text, String path, String wanted, long maxBytes) {
    if (text == null) {
      return null;
    }
    if (text.isEmpty()) {
      faults.add(node, path, "is empty", "give " + wanted);
    } else if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)
        || text.codePoints().anyMatch(Character::isISOControl)) {
      faults.add(node, path, node.what() + " has control characters", "use none");
    } else if (text.getBytes(StandardCharsets.UTF_8).length > maxBytes) {
      faults.add(node, path, node.what() + " is too long", "at most " + maxBytes + " bytes");
    } else {
      return text;
    }
    return null;
  }

  public @Nullable Integer integer(YamlNode node, String path, Setting setting) {
    Long number = number(node, path, setting);
    return number == null ? null : Integer.valueOf(Math.toIntExact(number));
  }

  /** As {@link #integer}, for a setting whose limits exceed an {@code int}. */
  public @Nullable Long number(YamlNode node, String path, Setting setting) {
    String wanted = "a number from " + setting.limits();
    String text = word(node, path, wanted);
    if (text == null) {
      return null;
    }
    Matcher form = INTEGER.matcher(text);
    if (!form.matches()) {
      boolean octal = text.matches("0[0-9]+");
      String problem = octal ? " has a leading zero, which may mean octal" : " is no whole number";
      faults.add(node, path, node.what() + problem, "give " + wanted);
      return null;
    }
    long number = text.length() > 15 ? Long.MAX_VALUE : number(form);
    if (number < setting.min() || number > setting.max()) {
      faults.add(node, path, Faults.visible(text, 30) + " is out of range", "give " + wanted);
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

  public @Nullable Duration duration(YamlNode node, String path, Setting setting) {
    String wanted =
        setting.limits() + ", such as " + Objects.requireNonNullElse(setting.defaultText(), "24h");
    String text = word(node, path, wanted);
    if (text == null) {
      return null;
    }
    Duration duration = Durations.parse(text.replaceAll("\\h", " "));
    if (duration == null) {
      String remedy = "give " + wanted + " (units: ms, s, m, h, d)";
      faults.add(node, path, node.what() + whyNoDuration(text), remedy);
    } else if (duration.toMillis() < setting.min() || duration.toMillis() > setting.max()) {
      faults.add(node, path, Faults.visible(text, 30) + " is out of range", "give " + wanted);
    } else if (duration.toNanosPart() % 1_000_000 != 0) {
      faults.add(node, path, node.what() + " has a fraction of a millisecond", "round it");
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
    return text.matches("[0-9.]+ *M") ? " may mean minutes or months" : " is no duration";
  }

  public @Nullable Boolean flag(YamlNode node, String path) {
    String text = word(node, path, "true or false");
    if (text == null) {
      return null;
    }
    String word = text.toLowerCase(Locale.ROOT);
    if (TRUE.contains(word) || FALSE.contains(word)) {
      return TRUE.contains(word);
    }
    faults.add(node, path, node.what() + " is no boolean", "give true or false");
    return null;
  }

  public @Nullable String choice(YamlNode node, String path, List<String> words) {
    String wanted = String.join(" or ", words);
    String text = word(node, path, wanted);
    if (text == null) {
      return null;
    }
    String word = text.toLowerCase(Locale.ROOT);
    if (words.contains(word)) {
      return word;
    }
    faults.add(node, path, node.what() + " is unknown", "give " + wanted);
    return null;
  }

  /** A value in which white space at either end, no-break spaces too, means nothing. */
  public @Nullable String word(YamlNode node, String path, String wanted) {
    String text = unquoted(node, path, wanted);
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

  private @Nullable String unquoted(YamlNode node, String path, String wanted) {
    String text = expanded(node, path, wanted);
    return text != null && Mistakes.hasTypographicQuotes(trimmed(text))
        ? refuse(node, path, Mistakes.TYPOGRAPHIC_QUOTES)
        : text;
  }

  private @Nullable String expanded(YamlNode node, String path, String wanted) {
    String text = scalar(node, path, wanted);
    return text != null && Mistakes.isTemplate(trimmed(text))
        ? refuse(node, path, Mistakes.ofTemplate(trimmed(text)))
        : text;
  }

  /** The text, without the line break at the end of a block scalar. */
  private @Nullable String scalar(YamlNode node, String path, String wanted) {
    if (node instanceof Scalar scalar && !scalar.isNothing()) {
      return scalar.text().endsWith("\n") ? scalar.text().stripTrailing() : scalar.text();
    }
    if (node instanceof Scalar scalar && scalar.text().isEmpty()) {
      faults.add(node, path, "has no value, as after an unset template variable", "give " + wanted);
    } else {
      faults.add(node, path, "is " + node.what(), "give " + wanted);
    }
    return null;
  }

  private @Nullable String refuse(YamlNode node, String path, Cause cause) {
    faults.add(node, path, node.what() + " has " + cause.what(), cause.remedy());
    return null;
  }

  /** The elements of a list whose length is within the limits; none after a fault. */
  public List<YamlNode> items(YamlNode node, String path, Setting setting) {
    return items(node, path, setting, 0);
  }

  /**
   * As {@link #items(YamlNode, String, Setting)}.
   *
   * @param spare how many elements beyond the limit the caller may skip
   */
  List<YamlNode> items(YamlNode node, String path, Setting setting, int spare) {
    List<YamlNode> items = elements(node, path, setting);
    if (items == null) {
      return List.of();
    }
    if (items.size() < setting.min()) {
      faults.add(node, path, "is an empty list", emptyRemedy(setting));
      return List.of();
    }
    if (items.size() > setting.max() + spare) {
      faults.add(node, path, items.size() + " elements", "at most " + setting.max());
      return List.of();
    }
    return items;
  }

  /** One value stands for a list of one, and text with commas for a list of its parts. */
  private @Nullable List<YamlNode> elements(YamlNode node, String path, Setting setting) {
    boolean sections = setting.kind() == Kind.SECTIONS;
    if (node instanceof Items list) {
      return list.items();
    }
    if (node instanceof Entries section && sections) {
      return section.entries().isEmpty() ? List.of() : List.of(node);
    }
    if (node instanceof Scalar scalar && !node.isNothing()) {
      if (setting.equals(KubernetesSettings.EXCLUDE_INTERFACES)) {
        return List.of(node);
      }
      if (expanded(node, path, "") == null) {
        return null;
      }
      if (scalar.text().startsWith("[")) {
        faults.add(node, path, node.what() + " is a list in quotes", "remove the outer quotes");
        return null;
      }
      if (!sections) {
        return parts(scalar, setting);
      }
    }
    faults.add(node, path, "is " + node.what(), "give a " + setting.kind().words());
    return null;
  }

  private static List<YamlNode> parts(Scalar scalar, Setting setting) {
    // A range may have spaces around its hyphen, and "192.0.2.1 dev eth0" is one wrong address.
    boolean spaces =
        !setting.equals(KubernetesSettings.POOL_ADDRESSES)
            && (setting.kind() == Kind.NAMES || !scalar.text().matches("(?s).* (-|dev) .*"));
    return Pattern.compile(spaces ? "[,\\s]" : "[,\\n]")
        .splitAsStream(scalar.text())
        .filter(part -> !part.isBlank())
        .limit(Settings.MAX_IPS + 1)
        .<YamlNode>map(part -> new Scalar(scalar.line(), scalar.column(), part.strip(), false))
        .toList();
  }

  private static String emptyRemedy(Setting setting) {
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
