package dev.starling.status.answer;

import java.util.regex.Pattern;

/** Makes a text fit for a terminal, or for a mail. */
public final class SafeText {
  /** The default name of a check has the path of its URL. */
  private static final Pattern URL_PATH = Pattern.compile("(://[^\\s/?\"]*+)[/?][^\\s\"]++");

  private static final Pattern URL_USER = Pattern.compile("://[^\\s/@]*+@");

  private SafeText() {}

  /** Hides the user, the path and the query of each URL, which may hold a secret. */
  public static String withoutUrlSecrets(String text) {
    String rest = URL_USER.matcher(text).replaceAll("://<hidden>@");
    return URL_PATH.matcher(rest).replaceAll("$1/<hidden>");
  }

  /** {@code text} with a ? for each character that a terminal would obey, or would not show. */
  public static String shown(String text) {
    StringBuilder shown = new StringBuilder(text.length());
    text.codePoints().map(c -> isObeyed(c) ? '?' : c).forEach(shown::appendCodePoint);
    return shown.toString();
  }

  private static boolean isObeyed(int c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          true;
      default -> false;
    };
  }
}
