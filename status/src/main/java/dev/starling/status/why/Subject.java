package dev.starling.status.why;

import dev.starling.election.ServiceIp;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The IP or service that a user asks about.
 *
 * @param text the IP in its canonical form, or the name without a kind such as {@code svc/}
 */
public record Subject(String text, @Nullable ServiceIp ip) {
  public static final int NEAR_MAX = 8;

  /** Accepts an IP with brackets, a zone or a prefix length, and a name as kubectl spells it. */
  public static Subject of(String typed) {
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
  public List<String> matches(Collection<String> names) {
    if (names.contains(text)) {
      return List.of(text);
    }
    String bare = bare();
    List<String> whole = names.stream().filter(bare::equalsIgnoreCase).sorted().toList();
    return whole.isEmpty()
        ? names.stream().filter(name -> last(name).equalsIgnoreCase(bare)).sorted().toList()
        : whole;
  }

  /** Returns the names that the user may have meant. {@code isTypo} compares two words. */
  public List<String> near(Collection<String> names, BiPredicate<String, String> isTypo) {
    String wanted = last(bare()).toLowerCase(Locale.ROOT);
    return names.stream()
        .filter(
            name ->
                name.toLowerCase(Locale.ROOT).contains(wanted) || isTypo.test(wanted, last(name)))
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
