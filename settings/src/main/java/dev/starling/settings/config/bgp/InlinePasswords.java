package dev.starling.settings.config.bgp;

import dev.starling.settings.config.Advice;
import dev.starling.settings.config.Fault;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps a password that was written into the settings out of the faults. Without quotes YAML may
 * take a part of it for an alias, a tag or a key, which a fault would show.
 */
public final class InlinePasswords {
  private static final Pattern KEY = Pattern.compile("(?<![^\\s{,])password[ \\t]*+:");

  private InlinePasswords() {}

  /** Replaces the faults from such a key to the end of its line by one that shows no text. */
  public static List<Fault> hidden(List<Fault> faults, String content) {
    if (!content.contains("bgp") || !content.contains("password")) {
      return faults;
    }
    List<String> lines = content.lines().toList();
    return faults.stream()
        .map(
            fault ->
                fault.line() <= lines.size() ? hidden(fault, lines.get(fault.line() - 1)) : fault)
        .distinct()
        .toList();
  }

  private static Fault hidden(Fault fault, String line) {
    Matcher key = KEY.matcher(line);
    if (!key.find()) {
      return fault;
    }
    int column = line.codePointCount(0, key.start()) + 1;
    Advice advice = ForeignKeys.PASSWORD;
    return fault.column() < column
        ? fault
        : new Fault(fault.line(), column, "", advice.problem(), advice.remedy());
  }
}
