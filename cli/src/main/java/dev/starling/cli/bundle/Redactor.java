package dev.starling.cli.bundle;

import static dev.starling.settings.config.RedactedSettings.HIDDEN;
import static java.util.stream.Collectors.joining;

import dev.starling.status.answer.SafeText;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Removes secrets from what a speaker reports and logs. A log also quotes earlier settings, and a
 * status quotes those of the peers, so most rules go by the place of a text and not by its value.
 */
public final class Redactor {
  /** Shorter texts would match ordinary words. */
  private static final int SECRET_MIN = 4;

  private static final int SUSPECT_MIN = 8;
  private static final int VALUES_MAX = 2_000;

  /** A fault of the settings quotes the file after its position and its setting. */
  private static final Pattern FAULT =
      Pattern.compile(
          // The file's name is no group of an IPv6 or MAC address.
          "(?<![^\\s:\"])(?![\\p{XDigit}.]*+:)"
              + "([^\\s:\"]++:\\d+:\\d+: (?:[a-z][\\w.\\[\\]]*+: )?)(.*)");

  private static final List<String> CAUSES =
      List.of(
          "not YAML",
          "unknown key",
          "is missing",
          "is given twice",
          "is out of range",
          "has no unit",
          "has no effect");

  /** The rest of the line is a program's output, or the value of a secret. */
  private static final Pattern LEAD =
      Pattern.compile(
          "((?:exit code \\d+|ended by signal \\d+|killed after \\d+ ms|cannot start): "
              + "|Picked up \\w*JAVA\\w*: |neighbor \\S+ password "
              + "|(?i:password|passwd|token|secret|authorization|api[_-]?key)[\\\\\"']*+[=:] ?"
              + "|(?i:bearer) ).+");

  /** Keys as {@code starling keygen} prints them, tokens, and the lines of a PEM file. */
  private static final Pattern RANDOM = Pattern.compile("[\\w+-]{32,}+");

  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}&&[^\\t]]");

  /** Longest first, so that no value leaves the rest of a longer one behind. */
  private final NavigableSet<String> values =
      new ConcurrentSkipListSet<>(
          Comparator.comparingInt(String::length)
              .reversed()
              .thenComparing(Comparator.naturalOrder()));

  /** Adds a key or a password, which is removed wherever it stands. */
  void addSecret(String value) {
    if (value.length() >= SECRET_MIN) {
      values.add(value);
    }
  }

  /** Adds the values that the settings hide. */
  public void addSuspects(List<String> hidden) {
    hidden.stream()
        .filter(value -> value.length() >= SUSPECT_MIN)
        .limit(VALUES_MAX)
        .forEach(values::add);
  }

  /** Redacts each line of a text. */
  String text(String text) {
    // Before the values, whose removal could break what marks a quotation.
    String rest = withoutValues(text.lines().map(Redactor::withoutQuotes).collect(joining("\n")));
    return RANDOM
        .matcher(SafeText.withoutUrlSecrets(rest))
        .replaceAll(it -> isRandom(it.group()) ? HIDDEN : it.group());
  }

  /** Redacts each string of parsed JSON. */
  @Nullable Object json(@Nullable Object parsed) {
    return switch (parsed) {
      case String text -> text(text.replaceAll("\\R", " "));
      case List<?> list -> list.stream().map(this::json).toList();
      case Map<?, ?> map -> {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        map.forEach((key, value) -> fields.put(text(String.valueOf(key)), json(value)));
        yield fields;
      }
      case null, default -> parsed;
    };
  }

  /** Removes only the known values. */
  String withoutValues(String text) {
    String rest = text;
    for (String value : values) {
      rest = rest.replace(value, HIDDEN);
    }
    return rest;
  }

  private static String withoutQuotes(String line) {
    // First, because a dot of the other patterns does not match a line separator.
    String rest = CONTROL.matcher(line).replaceAll("?").replaceAll("\\R", " ");
    rest = LEAD.matcher(rest).replaceFirst("$1" + HIDDEN);
    return FAULT.matcher(rest).replaceFirst(Redactor::fault);
  }

  private static String fault(MatchResult fault) {
    String cause =
        CAUSES.stream().filter(fault.group(2)::contains).findFirst().map(it -> it + " ").orElse("");
    return Matcher.quoteReplacement(fault.group(1) + cause + HIDDEN);
  }

  /** Names of metrics, Pods and commits have one case, and those of classes few capitals. */
  private static boolean isRandom(String word) {
    long upper = word.chars().filter(Character::isUpperCase).count();
    return upper * 5 >= word.length() && word.chars().anyMatch(Character::isLowerCase);
  }
}
