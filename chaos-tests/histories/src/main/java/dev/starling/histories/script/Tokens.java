package dev.starling.histories.script;

import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The words of one line of a script, which are taken from the left. */
final class Tokens {
  private static final Pattern WORD = Pattern.compile("[^\\s\\h\\uFEFF]+");
  private static final Pattern DURATION =
      Pattern.compile("(\\d{1,9}(?:\\.\\d{1,3})?)s|(\\d{1,9})ms");
  private static final long MILLIS_MAX = 600_000;

  private final String place;
  private final Deque<String> words = new ArrayDeque<>();

  /** Splits {@code line}, and drops its comment. Each error begins with {@code place}. */
  Tokens(String place, String line) {
    this.place = place;
    int comment = line.indexOf('#');
    WORD.matcher(comment < 0 ? line : line.substring(0, comment))
        .results()
        .map(MatchResult::group)
        .forEach(words::add);
  }

  boolean isEmpty() {
    return words.isEmpty();
  }

  /** Takes any word; {@code what} describes it in an error. */
  String word(String what) {
    if (isEmpty()) {
      throw error("expected " + what + ", but the line ends");
    }
    return words.remove();
  }

  String matching(String pattern, String what) {
    String word = word(what);
    if (!word.matches(pattern)) {
      throw unexpected(what, word);
    }
    return word;
  }

  String oneOf(List<String> choices) {
    return matching(String.join("|", choices), "one of " + String.join(", ", choices));
  }

  <T extends Enum<T>> T constant(T[] constants) {
    List<String> choices = Stream.of(constants).map(Words::of).toList();
    return constants[choices.indexOf(oneOf(choices))];
  }

  long number(long least, long most) {
    String what = "a number from " + least + " to " + most;
    String word = word(what);
    try {
      long number = Long.parseLong(word);
      if (number < least || number > most) {
        throw unexpected(what, word);
      }
      return number;
    } catch (NumberFormatException _) {
      throw unexpected(what, word);
    }
  }

  long millis() {
    String what = "a time such as 1.5s or 200ms, of at most " + MILLIS_MAX / 1_000 + "s";
    String word = word(what);
    Matcher time = DURATION.matcher(word);
    if (!time.matches()) {
      throw unexpected(what, word);
    }
    long millis =
        word.endsWith("ms")
            ? Long.parseLong(time.group(2))
            : new BigDecimal(time.group(1)).movePointRight(3).longValueExact();
    if (millis > MILLIS_MAX) {
      throw unexpected(what, word);
    }
    return millis;
  }

  /** Takes one or more different items, to the end of the line. */
  <T> List<T> list(Supplier<T> item) {
    List<T> items = new ArrayList<>();
    do {
      String word = words.peek();
      T next = item.get();
      if (items.contains(next)) {
        throw error("'" + word + "' is listed twice");
      }
      items.add(next);
    } while (!isEmpty());
    return items;
  }

  /** Takes the rest of the line. */
  String rest() {
    String rest = String.join(" ", words);
    words.clear();
    return rest;
  }

  void requireEnd() {
    if (!isEmpty()) {
      throw unexpected("the end of the line", rest());
    }
  }

  ScriptException unexpected(String what, String found) {
    return error("expected " + what + ", but found '" + found + "'");
  }

  ScriptException error(String cause) {
    return new ScriptException(place + ": " + cause);
  }
}
