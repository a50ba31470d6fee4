package dev.starling.chaos.monitoring;

import dev.starling.chaos.netns.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

/** Prometheus' engine counts failovers in series that {@code increase} gets wrong. */
@Tag("status")
@Tag("long")
final class RareEventsIT {
  private static final String LABELS = "job='j', instance='i'";

  @TempDir private Path folder;

  /** Each column is a minute. A start time is in seconds since the first column. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                      | counter         | start time          | step | failovers
          appears at 1                | _ _ 1 1 1       | 0 0 0 0 0           | 1    | 1
          appears within a long step  | _ 1 2 2 3       | 0 0 0 0 0           | 4    | 3
          a scrape fails              | _ 1 stale 1 1   | 0 0 stale 0 0       | 1    | 1
          grows while scrapes fail    | _ 1 stale _ 3   | 0 0 stale _ 0       | 1    | 3
          restarts and is lower       | _ 3 3 1 1       | 0 0 0 150 150       | 1    | 4
          restarts and is the same    | _ 1 1 1 1       | 0 0 0 150 150       | 1    | 2
          restarts and appears later  | _ 1 stale _ 1   | 0 0 100 100 100     | 1    | 2
          before a Pod's first scrape | _ _ 1 1 1       | _ _ 100 100 100     | 1    | 1
          long before the first scrape| _ _ 7 7 8       | _ _ -999 -999 -999  | 1    | 1
          no start time               | _ 2 2 1 1       | _ _ _ _ _           | 1    | 3
          """)
  void eachFailoverCountsOnce(String name, String counter, String start, int step, int failovers)
      throws IOException, InterruptedException {
    Map<String, String> variables =
        Map.of(
            "job", "j",
            "cluster", "",
            "namespace", "",
            "__interval", step + "m",
            "__interval_ms", Integer.toString(step * 60_000));
    List<Map<String, Object>> checks = new ArrayList<>();
    for (String title :
        List.of("Failovers after a death", "Failovers by cause", "Deaths of owners")) {
      String query = new Dashboard().queries(title).getFirst().with(variables);
      checks.add(
          Map.of(
              "expr",
              "sum(sum_over_time((" + query + ")[1h:" + step + "m]))",
              "eval_time",
              "8m",
              "exp_samples",
              List.of(Map.of("labels", "{}", "value", failovers))));
    }
    List<Map<String, String>> input =
        List.of(
            series("starling_failover_duration_seconds_count{cause='death', ", counter),
            series("starling_start_time_seconds{", start));
    var test =
        Map.of("name", name, "interval", "1m", "input_series", input, "promql_expr_test", checks);
    Path file = folder.resolve("cases.yaml");
    new ObjectMapper().writeValue(file.toFile(), Map.of("tests", List.of(test)));

    // It fails with promtool's report if a count differs.
    Command.run(List.of(Prometheus.program("promtool"), "test", "rules", file.toString()));
  }

  private static Map<String, String> series(String opening, String values) {
    return Map.of("series", opening + LABELS + "}", "values", values);
  }
}
