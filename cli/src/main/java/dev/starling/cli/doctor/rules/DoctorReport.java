package dev.starling.cli.doctor.rules;

import dev.starling.status.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The findings of one run: by check, the worst of each first, and every check at least once. */
public record DoctorReport(String node, List<Finding> findings) {
  private static final int PER_CHECK_MAX = 20;

  /**
   * Sorts and limits the findings.
   *
   * @param reason why a check without a finding did not run
   */
  public static DoctorReport of(String node, List<Finding> found, String reason) {
    List<Finding> all = new ArrayList<>();
    for (Topic topic : Topic.values()) {
      List<Finding> own =
          found.stream()
              .filter(finding -> finding.check() == topic)
              .distinct()
              .sorted(Comparator.comparing(Finding::level))
              .collect(Collectors.toCollection(ArrayList::new));
      if (own.isEmpty() && topic.isOptional()) {
        continue;
      }
      if (own.isEmpty()) {
        own.add(topic.skipped(reason));
      } else if (!PeerResults.TOPICS.contains(topic) && own.getFirst().isBad()) {
        // Only the pass of a peer says for whom it holds.
        own.removeIf(finding -> finding.level() == Finding.Level.PASS);
      }
      all.addAll(own.subList(0, Math.min(own.size(), PER_CHECK_MAX)));
      if (own.size() > PER_CHECK_MAX) {
        all.add(topic.skipped((own.size() - PER_CHECK_MAX) + " more findings are not shown."));
      }
    }
    return new DoctorReport(node, List.copyOf(all));
  }

  /** Returns how many findings have this level. */
  public long count(Finding.Level level) {
    return findings.stream().filter(finding -> finding.level() == level).count();
  }

  /** Returns the report as the command prints it with {@code --json}. */
  public String json() {
    Map<String, Long> counts = new LinkedHashMap<>();
    for (Finding.Level level : Finding.Level.values()) {
      counts.put(level.word(), count(level));
    }
    return Json.text(new Printed(node, counts, findings.stream().map(Row::of).toList()));
  }

  private record Printed(String node, Map<String, Long> counts, List<Row> findings) {}

  private record Row(
      String check,
      String level,
      String message,
      @Nullable String remedy,
      @Nullable String command) {
    static Row of(Finding it) {
      return new Row(
          it.check().word(),
          it.level().word(),
          it.message(),
          it.remedy().isEmpty() ? null : it.remedy(),
          it.command().isEmpty() ? null : it.command());
    }
  }
}
