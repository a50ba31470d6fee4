package dev.starling.migrate.keepalived;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Quotes text for the terminal, YAML, the shell and regular expressions. */
final class Text {
  /** Jinja, Go, ERB, envsubst, and the markers that people replace with sed. */
  private static final Pattern TEMPLATE =
      Pattern.compile("\\{[{%]|<%|%\\{|\\$[{(A-Za-z_]|^<.*>$|@[A-Z_]+@|__[A-Z_]+__");

  private static final Pattern PLAIN_YAML =
      Pattern.compile("(?!(?i:null|true|false|yes|no|on|off|y|n)$)(-{0,2}[A-Za-z]|/)[\\w./=-]*");
  private static final Pattern IPV4 = Pattern.compile("[0-9]+(\\.[0-9]+){3}");
  private static final int MAX_SHOWN = 120;

  private Text() {}

  static boolean isTemplate(String text) {
    return TEMPLATE.matcher(text).find();
  }

  /** Replaces what could end a comment line or control a terminal. */
  static String printable(String text) {
    StringBuilder out = new StringBuilder();
    text.codePoints().forEach(c -> out.appendCodePoint(isPrintable(c) ? c : '?'));
    return out.toString();
  }

  /** A value in a message. */
  static String shown(String text) {
    return '"' + (text.length() > MAX_SHOWN ? text.substring(0, MAX_SHOWN) + "..." : text) + '"';
  }

  /** A YAML scalar that is valid in a flow collection and always reads as this text. */
  static String yaml(String text) {
    if (PLAIN_YAML.matcher(text).matches() || IPV4.matcher(text).matches()) {
      return text;
    }
    if (text.codePoints().allMatch(Text::isPrintable) && text.matches("[^']*[\"\\\\][^']*")) {
      return "'" + text + "'";
    }
    StringBuilder out = new StringBuilder("\"");
    for (int c : text.codePoints().toArray()) {
      if (c == '"' || c == '\\') {
        out.append('\\').append((char) c);
      } else if (isPrintable(c)) {
        out.appendCodePoint(c);
      } else {
        out.append(String.format(Locale.ROOT, c > 0xffff ? "\\U%08x" : "\\u%04x", c));
      }
    }
    return out.append('"').toString();
  }

  static String yaml(List<String> texts) {
    return list(texts.stream().map(Text::yaml).toList());
  }

  /** A flow list of elements that are YAML already. */
  static String list(Collection<String> elements) {
    return "[" + String.join(", ", elements) + "]";
  }

  /** An extended regular expression that matches this text. */
  static String regex(String text) {
    return text.replaceAll("[\\\\.\\[(){}*+?|^$]", "\\\\$0");
  }

  static String duration(long millis) {
    return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
  }

  /** A value that the user must replace. {@code starling check} refuses it by this form. */
  static String placeholder(String what) {
    return "<FILL-IN-" + what + ">";
  }

  private static boolean isPrintable(int c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      default -> c != 0xfffd;
    };
  }
}
