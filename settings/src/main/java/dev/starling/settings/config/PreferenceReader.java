package dev.starling.settings.config;

import dev.starling.core.ownership.placement.Preference;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads {@code prefer} and {@code failback}, of a service or of the whole file. */
final class PreferenceReader {
  private PreferenceReader() {}

  /**
   * Returns the preference.
   *
   * @param known null where the file does not name the nodes
   * @param allowed the service's {@code nodes}, or null for any node
   */
  static Preference read(
      Value prefer, Value failback, @Nullable Set<String> known, @Nullable Set<String> allowed) {
    Set<String> names = new LinkedHashSet<>();
    for (Value item : prefer.items()) {
      String name = item.name(Settings.NODE.max());
      if (name == null) {
        continue;
      }
      if (!names.add(name)) {
        item.refuseRepeat();
      } else {
        NodeNames.checkAllowed(item, name, known, allowed);
      }
    }
    return new Preference(prefer.isPresent() ? List.copyOf(names) : null, failback(failback));
  }

  static @Nullable Duration failback(Value value) {
    String wanted = "a duration such as 30s, 0s for at once, or never";
    String word = value.word(wanted);
    if (word == null) {
      return null;
    }
    if (word.equalsIgnoreCase("never")) {
      return Preference.NEVER;
    }
    if (word.equals("0")) {
      return Duration.ZERO;
    }
    // "false" and "off" may mean "no delay" as well as "no failback".
    if (word.chars().noneMatch(Character::isDigit)) {
      value.refuse("is not a duration", "give " + wanted);
      return null;
    }
    return value.duration();
  }
}
