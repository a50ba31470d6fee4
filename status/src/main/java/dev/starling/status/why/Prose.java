package dev.starling.status.why;

import java.time.Duration;
import java.util.Collection;
import java.util.List;

/** Formats parts of sentences. */
public final class Prose {
  private static final int NAMES_MAX = 8;

  private Prose() {}

  /** Returns "a, b and c", with a count in place of the end of a long list. */
  public static String list(Collection<String> names) {
    List<String> all = List.copyOf(names);
    if (all.size() < 2) {
      return String.join("", all);
    }
    int head = all.size() > NAMES_MAX ? NAMES_MAX - 1 : all.size() - 1;
    String last = all.size() > NAMES_MAX ? (all.size() - head) + " more" : all.getLast();
    return String.join(", ", all.subList(0, head)) + " and " + last;
  }

  /** Returns the names with the fitting form of a verb. */
  public static String subject(Collection<String> names, String singular, String plural) {
    return list(names) + " " + (names.size() == 1 ? singular : plural);
  }

  public static String aside(String text) {
    return text.isEmpty() ? "" : " (" + text + ")";
  }

  static String age(long millis) {
    Duration age = Duration.ofMillis(millis);
    if (age.toMinutes() < 2) {
      return age.toSeconds() + " s";
    }
    if (age.toHours() < 2) {
      return age.toMinutes() + " min";
    }
    return age.toDays() < 2 ? age.toHours() + " h" : age.toDays() + " days";
  }
}
