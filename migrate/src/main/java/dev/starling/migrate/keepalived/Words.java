package dev.starling.migrate.keepalived;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits lines into words by keepalived's rules for comments, quotes and backslashes. */
final class Words {
  /** A template's expression is one piece, whatever spaces, braces or comment signs it has. */
  private static final Pattern EXPRESSION =
      Pattern.compile(
          "\\{\\{.{0,200}?}}|\\{%.{0,200}?%}|<%.{0,200}?%>|\\$\\{[^{}]{0,200}}"
              + "|<\\w[\\w ]{0,60}>");

  private static final Pattern ESCAPE =
      Pattern.compile("(?s)\\\\(?:x(\\p{XDigit}{1,2})|([0-7]{1,3})|c(.)|(.))");
  private static final String ESCAPE_LETTERS = "abEfnrtv";
  private static final String ESCAPE_VALUES = "\007\b\033\f\n\r\t\013";

  private Words() {}

  /** Only double quotes and a backslash protect a comment sign. */
  static String withoutComment(String line) {
    StringBuilder code = new StringBuilder();
    boolean quoted = false;
    int i = 0;
    while (i < line.length()) {
      char c = line.charAt(i);
      if (!quoted && (c == '#' || c == '!' || line.startsWith("{#", i))) {
        break;
      }
      int end = quoted && c != '\\' ? i + 1 : endOfPiece(line, i);
      quoted ^= c == '"';
      boolean escapedSign = !quoted && (line.startsWith("\\#", i) || line.startsWith("\\!", i));
      if (!quoted && isSpace(c)) {
        code.append(' ');
      } else {
        code.append(line, escapedSign ? i + 1 : i, end);
      }
      i = end;
    }
    return code.toString().strip();
  }

  /** Protects the comment signs that {@link #withoutComment} has left in a line. */
  static String withEscapedSigns(String code) {
    StringBuilder line = new StringBuilder();
    boolean quoted = false;
    boolean escaped = false;
    for (int i = 0; i < code.length(); i++) {
      char c = code.charAt(i);
      line.append(!quoted && (c == '#' || c == '!') ? "\\" : "").append(c);
      quoted ^= c == '"' && !escaped;
      escaped = c == '\\' && !escaped;
    }
    return line.toString();
  }

  /** The words with their quotes and backslashes, or null if a quote is not closed. */
  static @Nullable List<String> split(String line) {
    List<String> words = new ArrayList<>();
    char quote = 0;
    int start = 0;
    for (int i = 0; i <= line.length(); i = i < line.length() ? next(line, i, quote) : i + 1) {
      char c = i < line.length() ? line.charAt(i) : ' ';
      if (quote == 0 && isSpace(c)) {
        if (i > start) {
          words.add(line.substring(start, i));
        }
        start = i + 1;
      } else if (c == quote) {
        quote = 0;
      } else if (quote == 0 && (c == '"' || c == '\'')) {
        quote = c;
      }
    }
    return quote == 0 ? words : null;
  }

  /** A word without its quotes. Unlike the shell, keepalived reads escapes in single quotes too. */
  static String unquoted(String word) {
    StringBuilder text = new StringBuilder();
    Matcher escape = ESCAPE.matcher(word);
    char quote = 0;
    int i = 0;
    while (i < word.length()) {
      char c = word.charAt(i);
      if (c == '\\' && escape.region(i, word.length()).lookingAt()) {
        text.append(escaped(escape));
        i = escape.end();
        continue;
      }
      if (quote == 0 && (c == '"' || c == '\'')) {
        quote = c;
      } else if (quote != 0 && c == quote) {
        quote = 0;
      } else {
        text.append(c);
      }
      i++;
    }
    return text.toString();
  }

  private static String escaped(Matcher escape) {
    if (escape.group(1) != null) {
      return Character.toString(Integer.parseInt(escape.group(1), 16));
    }
    if (escape.group(2) != null) {
      return Character.toString(Integer.parseInt(escape.group(2), 8) & 0xff);
    }
    if (escape.group(3) != null) {
      return Character.toString(escape.group(3).charAt(0) & 0x1f);
    }
    int letter = ESCAPE_LETTERS.indexOf(escape.group(4));
    return letter < 0 ? escape.group(4) : ESCAPE_VALUES.substring(letter, letter + 1);
  }

  private static int next(String line, int at, char quote) {
    return quote != 0 && line.charAt(at) != '\\' ? at + 1 : endOfPiece(line, at);
  }

  /** The end of the escape, the template expression or the character at {@code at}. */
  private static int endOfPiece(String line, int at) {
    char c = line.charAt(at);
    if (c == '\\') {
      return Math.min(at + 2, line.length());
    }
    if (c != '{' && c != '<' && c != '$') {
      return at + 1;
    }
    Matcher expression = EXPRESSION.matcher(line).region(at, line.length());
    return expression.lookingAt() ? expression.end() : at + 1;
  }

  /** Web pages leave no-break spaces, and joined files a byte order mark. */
  private static boolean isSpace(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == 0xfeff;
  }
}
