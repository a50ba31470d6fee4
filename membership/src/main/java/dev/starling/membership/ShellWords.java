package dev.starling.membership;

import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Quotes text for a POSIX shell. */
public final class ShellWords {
  /** zsh expands a leading equals sign. */
  private static final Pattern PLAIN = Pattern.compile("(?!=)[\\w@%+=:,./-]+");

  private ShellWords() {}

  /** Returns one argument, in quotes only if it needs them. */
  public static String word(String text) {
    return PLAIN.matcher(text).matches() ? text : quoted(text);
  }

  /** Returns one word in quotes. */
  public static String quoted(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }

  /** Returns a command line that the shell splits into exactly these words. */
  public static String command(List<String> words) {
    var line = new StringJoiner(" ");
    for (String word : words) {
      // Without quotes, such a first word would be an assignment.
      line.add(line.length() == 0 && word.contains("=") ? quoted(word) : word(word));
    }
    return line.toString();
  }
}
