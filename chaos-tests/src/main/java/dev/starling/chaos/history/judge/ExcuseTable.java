package dev.starling.chaos.history.judge;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** How often each excuse prevented a finding, and the longest time that it excused. Thread-safe. */
public final class ExcuseTable {
  private record Row(int count, double seconds, double lateSeconds) {
    Row plus(Row other) {
      Row longer = seconds >= other.seconds ? this : other;
      return new Row(count + other.count, longer.seconds, longer.lateSeconds);
    }

    String text(String excuse) {
      return "%7s  %7s  %8s  %s".formatted(count, time(seconds), time(lateSeconds), excuse);
    }

    private String time(double value) {
      return seconds > 0 ? Seconds.text(value) + " s" : "";
    }
  }

  private final Map<String, Row> rows = new TreeMap<>();

  synchronized void add(String excuse, double seconds, double lateSeconds) {
    rows.merge(excuse, new Row(1, seconds, lateSeconds), Row::plus);
  }

  /** Adds the rows of a history that has been judged. */
  public synchronized void addAll(ExcuseTable other) {
    other.rows.forEach((excuse, row) -> rows.merge(excuse, row, Row::plus));
  }

  @Override
  public synchronized String toString() {
    return rows.isEmpty()
        ? "No excuse applied."
        : rows.entrySet().stream()
            .map(each -> each.getValue().text(each.getKey()))
            .collect(Collectors.joining("\n", "  times  longest  lateness  excuse\n", ""));
  }
}
