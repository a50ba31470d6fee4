package dev.starling.speaker.serve.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parameters of a request. Of two with one name, the last counts. */
public final class Query {
  private final Map<String, String> parameters;

  private Query(Map<String, String> parameters) {
    this.parameters = parameters;
  }

  /**
   * Decodes the part of a URL after the question mark.
   *
   * @throws BadRequest if a percent sign begins no escape
   */
  public static Query of(@Nullable String raw) {
    Map<String, String> parameters = new HashMap<>();
    for (String pair : raw == null ? new String[0] : raw.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      parameters.put(decoded(parts[0]), parts.length == 1 ? "" : decoded(parts[1]));
    }
    return new Query(parameters);
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      throw new BadRequest("the query has a % without two hexadecimal digits");
    }
  }

  /** Returns a parameter without surrounding space; empty if it is missing. */
  public String get(String name) {
    return parameters.getOrDefault(name, "").strip();
  }

  /** Returns a parameter that is true or false; false if it is missing. */
  public boolean flag(String name) {
    return switch (get(name)) {
      case "true" -> true;
      case "false", "" -> false;
      default -> throw new BadRequest(name + " must be true or false");
    };
  }

  /** Returns a parameter that is a whole number from 0 to {@code max}. */
  public int number(String name, int missing, int max) {
    String text = get(name);
    if (text.isEmpty()) {
      return missing;
    }
    if (!text.matches("[0-9]{1,9}") || Integer.parseInt(text) > max) {
      throw new BadRequest(name + " must be a whole number from 0 to " + max);
    }
    return Integer.parseInt(text);
  }
}
