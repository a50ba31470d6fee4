package dev.starling.speaker.report.why;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.config.Nearest;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The IP or service that a user asks about.
 *
 * @param text the IP in its canonical form, or the name without a kind such as {@code svc/}
 */
record Subject(String text, @Nullable ServiceIp ip) {
  static final int NEAR_MAX = 8;

  /** Accepts an IP with brackets, a zone or a prefix length, and a name as kubectl spells it. */
  static Subject of(String typed) {
    String text = typed.strip();
    String literal = text.replaceFirst("/[0-9]{1,3}$", "");
    ServiceIp ip = ServiceIp.parse(literal.replaceAll("^\\[|\\]$", "").replaceFirst("%.*", ""));
    return ip != null ? new Subject(ip.text(), ip) : new Subject(text, null);
  }

  /** Whether the text has the form of an IP, but is none. */
  boolean isMalformedIp() {
    return ip == null && text.matches("[0-9]+\\.[0-9./]*|\\[?[0-9a-fA-F.]*:.*");
  }

  /** Returns the names that the subject means. An exact name wins over any other reading. */
  List<String> matches(Collection<String> names) {
    if (names.contains(text)) {
      return List.of(text);
    }
    String bare = bare();
    List<String> whole = names.stream().filter(bare::equalsIgnoreCase).sorted().toList();
    return whole.isEmpty()
        ? names.stream().filter(name -> last(name).equalsIgnoreCase(bare)).sorted().toList()
        : whole;
  }

  /** Returns the names that the user may have meant. */
  List<String> near(Collection<String> names) {
    String wanted = last(bare()).toLowerCase(Locale.ROOT);
    return names.stream()
        .filter(
            name ->
                name.toLowerCase(Locale.ROOT).contains(wanted)
                    || Nearest.to(wanted, List.of(last(name))) != null)
        .sorted()
        .limit(NEAR_MAX)
        .toList();
  }

  private String bare() {
    return text.replaceFirst("(?i)^(svc|services?)/", "");
  }

  private static String last(String name) {
    return name.substring(name.lastIndexOf('/') + 1);
  }
}
