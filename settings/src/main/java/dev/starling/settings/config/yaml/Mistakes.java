package dev.starling.settings.config.yaml;

import dev.starling.settings.config.Fault;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognises mistakes whose cause a plain syntax or format error would hide. */
public final class Mistakes {
  public static final Cause TEMPLATE =
      new Cause(
          "an unexpanded template variable",
          "render the template or write the value: Starling expands no variables");
  public static final Cause TYPOGRAPHIC_QUOTES =
      new Cause("typographic quotes", "write straight quotes (\"), or none");
  public static final Cause TILDE =
      new Cause("a ~, which only a shell expands", "give the whole path");

  private static final Cause PLACEHOLDER =
      new Cause(
          "a placeholder of 'starling import'",
          "replace it and its angle brackets: keepalived's files do not contain this value");
  private static final Cause FENCE =
      new Cause("a Markdown code fence", "remove the lines with ```");
  private static final Cause NO_BREAK_SPACE =
      new Cause("a no-break space (U+00A0)", "replace it with a plain space");
  private static final Cause TAB = new Cause("a tab in the indentation", "indent with spaces");
  private static final Cause DASH =
      new Cause("a typographic dash or a bullet", "start a list element with a hyphen (-)");
  private static final Cause COLONS =
      new Cause("an IPv6 address that starts or ends with a colon", "put the address in quotes");
  private static final Cause EQUALS = new Cause("key = value", "write key: value");
  private static final Cause NO_SPACE = new Cause("no space after a colon", "write key: value");
  private static final Cause CONFLICT =
      new Cause("a marker of a merge conflict", "resolve the conflict");

  private static final Cause INDENTATION =
      new Cause(
          "an indentation that fits no line above it",
          "align the keys of a section; in a list, align the dashes, and put an element's keys"
              + " under its first key, not under the dash");
  private static final Cause DEEPER =
      new Cause(
          "a deeper indentation than the line above allows",
          "align it with the key above, or add the colon that the line above lacks");

  private static final int MAX_LINE = 1_000;

  /** Jinja and Go, the shell and Kubernetes, ERB, Terraform, autoconf and cmd, placeholders. */
  private static final Pattern VARIABLE =
      Pattern.compile(
          "\\{\\{|\\{%|\\$[{(]|(^|[\\s/_.,\\[-])\\$[A-Za-z_]|<%|%\\{"
              + "|^(@[A-Z_]+@|%[A-Z_]+%|__[A-Z_]+__|<[\\w -]+>)$");

  private static final Pattern QUOTE_AT_AN_END =
      Pattern.compile("^[\\u2018-\\u201f«»]|[\\u2018-\\u201f«»]$");

  private record Sign(Pattern pattern, Cause cause) {
    Sign(String regex, Cause cause) {
      this(Pattern.compile(regex), cause);
    }
  }

  /** What a line can show; the first match counts. */
  private static final List<Sign> SIGNS =
      List.of(
          new Sign(VARIABLE, TEMPLATE),
          new Sign("^(<{7}|={7}|>{7})", CONFLICT),
          new Sign("^\\s*```", FENCE),
          new Sign("\\u00a0", NO_BREAK_SPACE),
          new Sign("^ *\\t\\s*+\\S", TAB),
          new Sign("^\\s*[\\u2010-\\u2015\\u2022\\u2212]", DASH),
          new Sign("[\\u2018-\\u201f]", TYPOGRAPHIC_QUOTES),
          new Sign("[\\[{,].*[\\s\\[,]::|\\[::|::\\s*([\\]},]|$)", COLONS),
          new Sign("^\\s*[A-Za-z.]+\\s*=", EQUALS),
          new Sign("^[\\s-]*[A-Za-z.]{3,}:[^\\s:]", NO_SPACE));

  private static final Pattern KEEPALIVED =
      Pattern.compile(
          "\\s*(global_defs|vrrp_instance|vrrp_script|vrrp_sync_group|virtual_server)"
              + "(\\s[^:]*|\\{.*)?");

  /** What is wrong, as the object of "has", and what to do. */
  public record Cause(String what, String remedy) {}

  private Mistakes() {}

  /** Whether a value is, or contains, a variable that a templating tool should have replaced. */
  public static boolean isTemplate(String value) {
    return VARIABLE.matcher(value).find();
  }

  /** The cause for a value that {@link #isTemplate} accepts. */
  public static Cause ofTemplate(String value) {
    return value.startsWith("<FILL-IN-") ? PLACEHOLDER : TEMPLATE;
  }

  /** Whether a value has a quote of a word processor at one end. YAML takes it as a letter. */
  public static boolean hasTypographicQuotes(String value) {
    return QUOTE_AT_AN_END.matcher(value).find();
  }

  /** The mistake that a line or a part of one shows outside its comment, or null. */
  public static @Nullable Cause inLine(String line) {
    String start = line.substring(0, Math.min(line.length(), MAX_LINE));
    String code = start.replaceFirst("(^|\\s)#.*", "");
    for (Sign sign : SIGNS) {
      if (sign.pattern.matcher(code).find()) {
        return sign.cause;
      }
    }
    return null;
  }

  /**
   * The wrong indentation that the parser's {@code problem} at a column of a line shows, or null.
   */
  static @Nullable Cause inIndentation(String line, int column, String problem) {
    String before = line.substring(0, Math.clamp(column - 1, 0, line.length()));
    if (problem.startsWith("expected <block end>") && before.isBlank()) {
      return INDENTATION;
    }
    boolean afterKey = before.matches(" ++(- ++)?\\w++");
    return problem.startsWith("mapping values are not allowed") && afterKey ? DEEPER : null;
  }

  /** The one fault of a refused file that is no settings file at all, or null. */
  public static @Nullable Fault otherFormat(String text) {
    if (text.lines().anyMatch(line -> KEEPALIVED.matcher(line).matches())) {
      return new Fault(
          1,
          1,
          "",
          "this is a keepalived.conf, which Starling does not read",
          "convert it with 'starling import keepalived FILE...'");
    }
    if (hasKey(text, "apiVersion:") && hasKey(text, "kind:")) {
      return new Fault(
          1,
          1,
          "",
          "this is a Kubernetes manifest",
          "give the settings alone: in the ConfigMap they are the value of starling.yaml");
    }
    // The usual fault would print the key.
    if (text.lines().anyMatch(line -> line.matches("[A-Za-z0-9_+/-]{43}=?"))
        && !text.contains(": ")) {
      return new Fault(
          1, 1, "", "this is a key file", "give the settings file, which names it as keyFile");
    }
    return null;
  }

  private static boolean hasKey(String text, String key) {
    return text.lines().anyMatch(line -> line.startsWith(key));
  }
}
