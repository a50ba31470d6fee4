package dev.starling.core.step.time;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Durations as Go, systemd, ISO 8601 and people write them: 200ms, 0.2 s, 1m30s, PT1S. */
public final class Durations {
  private static final Pattern PART =
      Pattern.compile(" *(?=\\.?[0-9])([0-9]{0,9})(?:\\.([0-9]{1,9}))? *([a-zA-Zµμ]+)");
  private static final Pattern ISO =
      Pattern.compile("P([0-9.]+D)?(T(?=.)([0-9.]+H)?([0-9.]+M)?([0-9.]+S)?)?");
  private static final long SECOND_MILLIS = 1_000;
  private static final long MINUTE_MILLIS = 60_000;
  private static final long HOUR_MILLIS = 3_600_000;

  public static final Map<String, Duration> UNITS =
      Map.of(
              Duration.ofNanos(1_000), List.of("us", "µs", "μs", "usec"),
              Duration.ofMillis(1),
                  List.of("ms", "msec", "msecs", "millis", "millisecond", "milliseconds"),
              Duration.ofSeconds(1), List.of("s", "sec", "secs", "second", "seconds"),
              Duration.ofMinutes(1), List.of("m", "min", "mins", "minute", "minutes"),
              Duration.ofHours(1), List.of("h", "hr", "hrs", "hour", "hours"),
              Duration.ofDays(1), List.of("d", "day", "days"),
              Duration.ofDays(7), List.of("w", "week", "weeks"))
          .entrySet()
          .stream()
          .flatMap(unit -> unit.getValue().stream().map(word -> Map.entry(word, unit.getKey())))
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

  private Durations() {}

  /** The duration that {@code text} spells, or null if it spells none. */
  public static @Nullable Duration parse(String text) {
    String parts =
        ISO.matcher(text).matches()
            ? text.substring(1).replace("T", "").toLowerCase(Locale.ROOT)
            : text;
    Matcher part = PART.matcher(parts);
    Duration sum = Duration.ZERO;
    Duration previous = null;
    for (int at = 0; at < parts.length(); at = part.end()) {
      Duration unit = part.region(at, parts.length()).lookingAt() ? unit(part.group(3)) : null;
      if (unit == null || (previous != null && unit.compareTo(previous) >= 0)) {
        return null;
      }
      String fraction = part.group(2) == null ? "" : part.group(2);
      long count = Long.parseLong("0" + part.group(1) + fraction);
      sum = sum.plus(times(unit, count, Math.powExact(10L, fraction.length())));
      previous = unit;
    }
    return previous == null ? null : sum;
  }

  /** {@code unit * count / scale}, in two parts so that no product overflows. */
  private static Duration times(Duration unit, long count, long scale) {
    return unit.multipliedBy(count / scale).plus(unit.multipliedBy(count % scale).dividedBy(scale));
  }

  private static @Nullable Duration unit(String word) {
    if (word.equals("M")) {
      return null; // A month in systemd, a minute elsewhere.
    }
    return UNITS.get(word.toLowerCase(Locale.ROOT));
  }

  /** As short as the units allow. */
  public static String text(long millis) {
    if (millis > 0 && millis % HOUR_MILLIS == 0) {
      return millis / HOUR_MILLIS + "h";
    }
    if (millis > 0 && millis % MINUTE_MILLIS == 0) {
      return millis / MINUTE_MILLIS + "m";
    }
    if (millis > 0 && millis % SECOND_MILLIS == 0) {
      return millis / SECOND_MILLIS + "s";
    }
    return millis + "ms";
  }
}
