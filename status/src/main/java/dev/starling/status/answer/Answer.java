package dev.starling.status.answer;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a command prints, and how it ends.
 *
 * @param output whole lines, or nothing
 */
public record Answer(String output, int exitCode) {
  /** The route at which a speaker answers a {@link UsualLine}. {@code bin/starling} has it too. */
  public static final String ROUTE = "/api/command";

  private static final String END = "starling-exit ";

  /** Any program may listen at the port, so only text that is harmless to a terminal passes. */
  private static final Pattern RESPONSE =
      Pattern.compile("(?s)HTTP/1\\.[01] 200 .*?\r\n\r\n([ -~\n]*)" + END + "([0-9])\n");

  /** Returns the body of the route. The code comes last, so a body that is cut off has none. */
  public String body() {
    return output + END + exitCode + "\n";
  }

  /** Returns the answer in a whole HTTP response, or null if it has none. */
  public static @Nullable Answer in(String response) {
    Matcher parts = RESPONSE.matcher(response);
    return parts.matches() ? new Answer(parts.group(1), Integer.parseInt(parts.group(2))) : null;
  }
}
