package dev.starling.migrate.keepalived;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A keyword with its arguments and its block. It remembers whether the conversion has read it, so
 * that {@link UnreadDirectives} can report every other one.
 */
final class Directive {
  private static final Pattern KEYWORD = Pattern.compile("[\\w.:/-]{1,60}");

  private final Place place;
  private final List<String> words;
  private final List<Directive> children = new ArrayList<>();

  /** Each of thousands of instances asks the file's root the same. */
  private final Map<String, List<Directive>> peeked = new HashMap<>();

  private final String text;
  private boolean block;
  private boolean read;
  private boolean replaced;

  Directive(Place place, List<String> words) {
    this.place = place;
    this.text = String.join(" ", words);
    this.words = words.stream().map(Words::unquoted).toList();
  }

  Place place() {
    return place;
  }

  String keyword() {
    return words.getFirst();
  }

  List<String> words() {
    return words;
  }

  List<String> arguments() {
    return words.subList(1, words.size());
  }

  /** The first argument, or the empty string. */
  String value() {
    return words.size() > 1 ? words.get(1) : "";
  }

  /**
   * The start of a message about it. Arguments and stray text stay out, since they may be secrets.
   */
  String label() {
    return KEYWORD.matcher(keyword()).matches() ? keyword() + ": " : "";
  }

  List<Directive> children() {
    return children;
  }

  /** The children whose keyword matches a regular expression. It marks none as read. */
  List<Directive> peek(String keywords) {
    return peeked.computeIfAbsent(
        keywords,
        _ -> {
          Predicate<String> wanted = Pattern.compile(keywords).asMatchPredicate();
          return children.stream().filter(child -> wanted.test(child.keyword())).toList();
        });
  }

  void add(Directive child) {
    children.add(child);
    peeked.clear();
  }

  /** Its words with their quotes. */
  String text() {
    return text;
  }

  /** Whether braces follow it, even empty ones. */
  boolean isBlock() {
    return block;
  }

  void markBlock() {
    block = true;
  }

  /** Whether the settings do the job of this virtual server, so that it leaves keepalived. */
  boolean isReplaced() {
    return replaced;
  }

  void markReplaced() {
    replaced = true;
  }

  boolean isRead() {
    return read;
  }

  void markRead() {
    read = true;
  }

  /** Marks its whole block as read, except an instance that a misplaced brace has put there. */
  void markAllRead() {
    read = true;
    children.stream()
        .filter(child -> !child.keyword().equals("vrrp_instance"))
        .forEach(Directive::markAllRead);
  }

  /** The children with one of these keywords, now marked as read. */
  List<Directive> all(String... keywords) {
    List<String> wanted = List.of(keywords);
    List<Directive> found = children.stream().filter(c -> wanted.contains(c.keyword())).toList();
    found.forEach(Directive::markRead);
    return found;
  }

  /** The lines in the blocks with one of these keywords, now marked as read. */
  List<Directive> entries(String... keywords) {
    List<Directive> entries = new ArrayList<>();
    for (Directive block : all(keywords)) {
      if (!block.arguments().isEmpty()) {
        // Without braces keepalived does not read the value either.
        block.read = false;
      }
      entries.addAll(block.children);
    }
    entries.forEach(Directive::markRead);
    return entries;
  }

  /** The child that keepalived obeys: the last one. It reports those that this one overrides. */
  @Nullable Directive last(ImportReport report, String... keywords) {
    List<Directive> found = all(keywords);
    for (Directive earlier : found) {
      if (!earlier.arguments().equals(found.getLast().arguments())) {
        report.missing(earlier, found.getLast().place + " overrides it; check which one you want");
      }
    }
    return found.isEmpty() ? null : found.getLast();
  }

  /** As {@link #last}, for a keyword with one argument. */
  @Nullable Directive single(ImportReport report, String... keywords) {
    Directive found = last(report, keywords);
    if (found != null && found.words.size() > 2) {
      report.missing(
          found,
          "keepalived ignores the words after the first value; put a command in quotes, and each"
              + " directive on its own line");
    }
    return found;
  }

  /** The whole number of a child; {@code fallback} if it is absent or, with a report, invalid. */
  int integer(ImportReport report, String keyword, int min, int max, int fallback) {
    Directive child = single(report, keyword);
    return child == null ? fallback : child.integerOf(report, child.value(), min, max, fallback);
  }

  /** Reads one of this directive's words as a whole number. */
  int integerOf(ImportReport report, String word, int min, int max, int fallback) {
    long number = word.matches("[-+]?[0-9]{1,10}") ? Long.parseLong(word) : Long.MAX_VALUE;
    if (number >= min && number <= max) {
      return (int) number;
    }
    invalid(report, word, "a number from " + min + " to " + max, String.valueOf(fallback));
    return fallback;
  }

  /** The seconds of a child, in milliseconds. */
  long millis(ImportReport report, String keyword, long fallback) {
    Directive child = single(report, keyword);
    if (child == null) {
      return fallback;
    }
    if (child.value().matches("[0-9]{1,9}(\\.[0-9]{0,9})?|\\.[0-9]{1,9}")) {
      return Math.round(Double.parseDouble(child.value()) * 1000);
    }
    child.invalid(report, child.value(), "a number of seconds", Text.duration(fallback));
    return fallback;
  }

  void invalid(ImportReport report, String word, String wanted, String taken) {
    String problem = Text.isTemplate(word) ? " is a template variable" : " is not " + wanted;
    report.missing(
        this, Text.shown(word) + problem + ", so " + taken + " was used; write the value");
  }
}
