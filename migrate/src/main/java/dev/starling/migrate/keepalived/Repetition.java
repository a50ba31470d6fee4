package dev.starling.migrate.keepalived;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A line that starts with {@code ~SEQ(...)} or {@code ~LST(...)}.
 *
 * @param rounds the values of the variables in each round
 * @param rest the text that each round repeats
 */
record Repetition(List<Map<String, String>> rounds, String rest) {
  private static final Pattern START = Pattern.compile("~(SEQx?|LST)\\s*\\(([^)]*)\\)");
  private static final Pattern TUPLE = Pattern.compile("\\{([^{}]*)}");
  private static final int MAX_ROUNDS = 20_000;

  /** Returns null for any other line. {@code substitute} replaces definitions in the arguments. */
  static @Nullable Repetition of(String line, UnaryOperator<String> substitute, Place place) {
    Matcher start = START.matcher(line);
    if (!start.lookingAt()) {
      return null;
    }
    String arguments = substitute.apply(start.group(2));
    return new Repetition(
        start.group(1).equals("LST")
            ? list(arguments, place)
            : sequence(parts(arguments), start.group(1).equals("SEQx") ? 16 : 10, place),
        line.substring(start.end()));
  }

  private static List<Map<String, String>> list(String arguments, Place place) {
    List<List<String>> tuples =
        arguments.strip().startsWith("{")
            ? TUPLE.matcher(arguments).results().map(tuple -> parts(tuple.group(1))).toList()
            : parts(arguments).stream().map(List::of).toList();
    if (tuples.size() < 2) {
      throw new ImportException(place, "~LST has no values; write ~LST(NAME, value, ...)");
    }
    List<Map<String, String>> rounds = new ArrayList<>();
    List<String> names = tuples.getFirst();
    for (List<String> values : tuples.subList(1, tuples.size())) {
      Map<String, String> round = new HashMap<>();
      for (int i = 0; i < names.size(); i++) {
        round.put(names.get(i), i < values.size() ? values.get(i) : "");
      }
      rounds.add(round);
    }
    return rounds;
  }

  private static List<Map<String, String>> sequence(List<String> parts, int radix, Place place) {
    String usage = "~SEQ is malformed; write ~SEQ(NAME, start, step, end) with whole numbers";
    List<Integer> numbers;
    try {
      numbers = parts.stream().skip(1).map(Integer::decode).toList();
    } catch (NumberFormatException e) {
      throw new ImportException(place, usage);
    }
    if (numbers.isEmpty() || numbers.size() > 3 || (numbers.size() == 3 && numbers.get(1) == 0)) {
      throw new ImportException(place, usage);
    }
    long end = numbers.getLast();
    long start = numbers.size() > 1 ? numbers.getFirst() : end < 0 ? -1 : 1;
    long step = numbers.size() == 3 ? numbers.get(1) : end < start ? -1 : 1;
    if ((end - start) / step >= MAX_ROUNDS) {
      throw new ImportException(place, "~SEQ has more than " + MAX_ROUNDS + " rounds; shorten it");
    }
    List<Map<String, String>> rounds = new ArrayList<>();
    for (long value = start; step > 0 ? value <= end : value >= end; value += step) {
      rounds.add(Map.of(parts.getFirst(), Long.toString(value, radix)));
    }
    return rounds;
  }

  private static List<String> parts(String text) {
    return Stream.of(text.split(",", -1)).map(String::strip).toList();
  }
}
