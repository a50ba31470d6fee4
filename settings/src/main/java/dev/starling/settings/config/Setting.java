package dev.starling.settings.config;

import dev.starling.core.step.time.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One setting of the file.
 *
 * @param key its path: a dot goes into a section, {@code []} into each element of a list
 * @param kind what its value looks like
 * @param defaultText the value if the file has none, as the file would spell it; null where {@code
 *     fallback} says more
 * @param fallback what holds if the file has none, in words
 * @param required whether the file must have it
 * @param min the least number, milliseconds, length in bytes or count
 * @param max the greatest of the same
 * @param live whether a changed file is applied without a restart
 * @param words the values of a {@link Kind#CHOICE}; for another kind, the words that its reader
 *     takes in the place of its form
 * @param variable the environment variable that overrides the default, or null
 * @param doc what it does, and what a larger value costs
 */
public record Setting(
    String key,
    Kind kind,
    @Nullable String defaultText,
    String fallback,
    boolean required,
    long min,
    long max,
    boolean live,
    List<String> words,
    @Nullable String variable,
    String doc) {

  /** The forms of a value. */
  public enum Kind {
    /** Text that other speakers and people see; only a service's may have spaces. */
    NAME("name"),
    /** Text. */
    TEXT("text"),
    /** An IPv4 or IPv6 address. */
    ADDRESS("address"),
    /** A whole number. */
    INTEGER("number"),
    /** A number with a unit, such as 200ms or 0.2s. */
    DURATION("duration"),
    /** {@code true} or {@code false}. */
    FLAG("true or false"),
    /** One of the row's words. */
    CHOICE("word"),
    /** The autonomous system of a BGP peer. */
    REMOTE_AS("number, internal or external"),
    /** Whether a session has BFD, and with which profile. */
    BFD("true, false or a profile"),
    /** A program and its arguments. */
    ARGUMENTS("list of arguments"),
    /** HTTP status codes, or ranges of them. */
    STATUS_CODES("list of status codes"),
    /** A list of names. */
    NAMES("list of names"),
    /** A list of addresses. */
    ADDRESSES("list of addresses"),
    /** A list of sections. */
    SECTIONS("list of sections"),
    /** Keys of Kubernetes labels, each with a value. */
    LABELS("map of labels"),
    /** A flag, or a section of options that also means {@code true}. */
    FLAG_OR_SECTION("true, false or a section"),
    /** Names of nodes, each with a number within the limits. */
    WEIGHTS("map of nodes to numbers"),
    /** TCP and UDP ports. */
    PORTS("list of ports");

    private final String form;

    Kind(String form) {
      this.form = form;
    }
  }

  /** The form of its value, in words. */
  public String form() {
    return kind == Kind.CHOICE ? alternatives(words) : kind.form;
  }

  /** Returns the words that {@link #form} offers as values. */
  List<String> choices() {
    return switch (kind) {
      case CHOICE -> words;
      case REMOTE_AS -> List.of("internal", "external");
      case FLAG, BFD, FLAG_OR_SECTION -> List.of("true", "false");
      default -> List.of();
    };
  }

  /** Returns a text such as "a, b or c". */
  public static String alternatives(List<String> words) {
    String others = String.join(", ", words.subList(0, words.size() - 1));
    return others.isEmpty() ? words.getLast() : others + " or " + words.getLast();
  }

  Setting withWording(String fallback, String doc) {
    return new Setting(
        key, kind, defaultText, fallback, required, min, max, live, words, variable, doc);
  }

  /** The last part of {@link #key}: what the file calls it. */
  public String name() {
    return key.substring(key.lastIndexOf('.') + 1);
  }

  /** Returns a duration that the setting accepts, for an error message: the default if it can. */
  String exampleDuration() {
    return Stream.of(defaultText, "24h", "30s")
        .filter(Objects::nonNull)
        .filter(this::acceptsDuration)
        .findFirst()
        .orElse(Durations.text(max));
  }

  private boolean acceptsDuration(String text) {
    Duration time = Durations.parse(text);
    return time != null && time.toMillis() >= min && time.toMillis() <= max;
  }

  /** The limits, in words; empty if the kind says it all. */
  public String limits() {
    return switch (kind) {
      case INTEGER, WEIGHTS -> min + " to " + max;
      case DURATION -> Durations.text(min) + " to " + Durations.text(max);
      case NAME, TEXT -> "at most " + max + " bytes";
      case NAMES, ADDRESSES, SECTIONS, LABELS, ARGUMENTS, STATUS_CODES, PORTS ->
          min + " to " + max + " elements";
      case ADDRESS, FLAG, CHOICE, REMOTE_AS, BFD, FLAG_OR_SECTION -> "";
    };
  }
}
