package dev.starling.status.answer;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A command line that a speaker answers itself: {@code owns}, or {@code status -o nagios}. Any
 * mistake or rare spelling makes a line unusual, and leaves it to the full client's parser.
 *
 * @param subject the IP or service of {@code owns}; empty for the Nagios line
 * @param address the value of {@code --address}, or empty
 * @param config the value of {@code --config}, or empty
 */
public record UsualLine(
    String subject, boolean quiet, boolean json, String address, String config) {
  private static final String ADDRESS = "--address";
  private static final String CONFIG = "--config";
  private static final String OUTPUT = "--output";
  private static final String QUIET = "--quiet";
  private static final String JSON = "--json";
  private static final String SUBJECT = "";
  private static final Map<String, String> LONG_NAMES =
      Map.of("-a", ADDRESS, "-c", CONFIG, "-o", OUTPUT, "-q", QUIET);
  private static final Set<String> WITH_VALUE = Set.of(ADDRESS, CONFIG, OUTPUT);
  private static final Set<String> OF_OWNS = Set.of(ADDRESS, CONFIG, QUIET, JSON, SUBJECT);
  private static final Set<String> OF_STATUS = Set.of(ADDRESS, CONFIG, OUTPUT, "--check");

  /** Such a value needs no escape in a URL, and is no option. */
  private static final Pattern VALUE = Pattern.compile("(?!-)[\\w./:\\[\\]-]+");

  /** Returns null if the line is unusual. */
  public static @Nullable UsualLine parse(List<String> words) {
    Map<String, String> given = words.isEmpty() ? null : options(words.subList(1, words.size()));
    if (given == null || (given.containsKey(ADDRESS) && given.containsKey(CONFIG))) {
      return null;
    }
    boolean usual =
        switch (words.getFirst()) {
          case "owns" -> OF_OWNS.containsAll(given.keySet()) && given.containsKey(SUBJECT);
          case "status" ->
              OF_STATUS.containsAll(given.keySet()) && NagiosLine.FORMAT.equals(given.get(OUTPUT));
          default -> false;
        };
    return usual
        ? new UsualLine(
            given.getOrDefault(SUBJECT, ""),
            given.containsKey(QUIET),
            given.containsKey(JSON),
            given.getOrDefault(ADDRESS, ""),
            given.getOrDefault(CONFIG, ""))
        : null;
  }

  /** Returns the values by long name, or null if one is missing, odd or given twice. */
  private static @Nullable Map<String, String> options(List<String> words) {
    Map<String, String> given = new HashMap<>();
    for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
      String word = rest.next();
      int equals = word.indexOf('=');
      String name = word.startsWith("-") ? LONG_NAMES.getOrDefault(word, word) : SUBJECT;
      String value = name.equals(SUBJECT) ? word : "true";
      if (equals > 0 && WITH_VALUE.contains(word.substring(0, equals))) {
        name = word.substring(0, equals);
        value = word.substring(equals + 1);
      } else if (WITH_VALUE.contains(name)) {
        value = rest.hasNext() ? rest.next() : "";
      }
      if (!VALUE.matcher(value).matches() || given.put(name, value) != null) {
        return null;
      }
    }
    return given;
  }

  public boolean asksForNagiosLine() {
    return subject.isEmpty();
  }
}
