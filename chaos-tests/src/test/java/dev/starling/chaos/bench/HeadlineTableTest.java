package dev.starling.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

class HeadlineTableTest {
  @Test
  void eachProductIsAColumnAndAMissingFigureIsNamed() {
    assertThat(HeadlineTable.of(results()))
        .isEqualTo(
            """

            |  | Starling | Other |
            |---|---|---|
            | power cut: first announcement, ms | 183 (191) | 3,100 (no answer) |
            | power cut: client's wait, ms | 187 (195) | 3,104 (no answer) |
            | owner's daemon stalls for 1 s: TCP connections reset | 0 of 100 | 100 of 100 |
            | restart of every daemon: TCP connections reset | 0 of 100 | 97 of 100 |
            | false failovers in 5 min of full load | 0 | not measured |
            | CPU at rest, % of a core | 1.5 | not measured |
            | memory at rest, MiB | 95 | not measured |
            | start of all daemons: first announcement, ms | 2,100 (2,400) | not measured |
            | the same: CPU time of a node, ms | 800 (900) | not measured |
            | runs of a power cut and a crash | 1 to 3 | 3 |

            A time is the median (worst) of its runs. CPU and memory are the mean of 5 nodes. \
            Machine: 2 cores, Linux 6.1.

            Versions: Starling 1, Other 2.

            """);
  }

  @Test
  void theSummaryAddsUpTheRunsOfAFigureAndSaysHowManyThereWere() throws IOException {
    JsonNode run =
        new ObjectMapper()
            .readTree(
                """
                {"nodes": 5, "machine": "2 cores",
                 "cells": [
                  {"product": "starling-package", "fault": "firstcut", "runs": 10,
                   "waitMillis": {"p50": 201.2, "max": 230}},
                  {"product": "keepalived-1s", "fault": "firstcut", "runs": 7,
                   "waitMillis": {"p50": 2900, "max": 3100}},
                  {"product": "keepalived-10ms", "fault": "firstcut", "runs": 10,
                   "waitMillis": {"p50": 25, "max": 35}}],
                 "stalls": [{"product": "metallb", "connections": 600, "reset": 1},
                            {"product": "metallb", "connections": 600, "reset": 2}],
                 "idle": [{"product": "starling-package", "cpuPercent": {"mean": 1}},
                          {"product": "starling-package", "cpuPercent": {"mean": 2}}]}
                """);

    assertThat(HeadlineTable.summaryOf(run))
        .contains(
            "| Starling | 201 | not measured | not measured | 1.5 |",
            "| MetalLB | not measured | 3 of 1,200 | not measured |",
            "| keepalived | 2,900 |",
            "| keepalived, 10 ms | 25 |",
            "The wait is the median of 7 to 10 runs.");
  }

  @Test
  void aMergedRunBringsItsFirstCutsAndItsNewColumnAndMarksOlderFigures(@TempDir Path folder)
      throws IOException {
    String earlier =
        """
        {"nodes": 5, "headline": true, "versions": {"metallb": "MetalLB 1"},
         "titles": {"metallb": "MetalLB", "keepalived-1s": "keepalived"},
         "cells": [
          {"product": "metallb", "fault": "poweroff", "waitMillis": {"p50": 60, "max": 70}}]}
        """;
    String latest =
        """
        {"versions": {"metallb": "MetalLB 2", "metallb-fast": "MetalLB 2",
                      "starling-baseline": "Starling 0"},
         "titles": {"metallb": "MetalLB", "metallb-fast": "fast"},
         "cells": [
          {"product": "metallb", "fault": "firstcut", "waitMillis": {"p50": 80, "max": 90}},
          {"product": "metallb-fast", "fault": "firstcut", "waitMillis": {"p50": 8, "max": 9}},
          {"product": "starling-baseline", "fault": "firstcut", "waitSamples": [1]}]}
        """;
    JsonNode run =
        EarlierResults.read(Files.writeString(folder.resolve("b.json"), earlier), 5)
            .with((ObjectNode) new ObjectMapper().readTree(latest));

    assertThat(HeadlineTable.summaryOf(run))
        .contains("| MetalLB | 80 |", "| MetalLB, 10 ms | 8 |", "median of 1 run.")
        .contains("Versions: MetalLB 2.\n")
        .doesNotContain("| 60 ");
    assertThat(HeadlineTable.of(run))
        .contains("| MetalLB | fast | keepalived |", "| 80 (90) | 8 (9) |", "| 60 (70) ‡ |")
        .contains("Versions: MetalLB 2. ‡ Measured with MetalLB 1.");
    assertThat(ResultsSvg.of(run)).contains("metallb-fast").doesNotContain("starling-baseline");
  }

  @Test
  void thePagesMarksAreCheckedBeforeAnythingIsMeasured() {
    assertThat(
            HeadlineTable.in(
                Path.of("../docs/explanation/measurements.md"), MissingNode.getInstance()))
        .contains("## BGP");
  }

  @Test
  void theChartOfAHeadlineRunShowsTheWaits() {
    assertThat(ResultsSvg.of(results())).contains("longest wait", "187 ms", "1 to 3 runs");
  }

  @Test
  void onlyTheMarkedPartOfAPageIsReplaced(@TempDir Path folder) throws IOException {
    String page = "before\n" + HeadlineTable.BEGIN + "old\n" + HeadlineTable.END + "after\n";
    Path file = Files.writeString(folder.resolve("page.md"), page);

    assertThat(HeadlineTable.in(file, results()))
        .isEqualTo(page.replace("old\n", HeadlineTable.of(results())));
    Files.writeString(file, "no marks\n");
    assertThatThrownBy(() -> HeadlineTable.in(file, results()))
        .hasMessageContaining("page.md needs the lines");
  }

  @ParameterizedTest
  @ValueSource(strings = {"README.md", "docs/explanation/measurements.md"})
  void thePublishedTableIsThatOfThePublishedRun(String name) throws IOException {
    JsonNode run =
        new ObjectMapper().readTree(Path.of("../docs/explanation/bench/bench.json").toFile());
    Path page = Path.of("..", name);

    assertThat(page).hasContent(HeadlineTable.in(page, run));
  }

  private static ObjectNode results() {
    ObjectNode tree = ResultsJson.tree(SampleResults.some()).put("headline", true);
    tree.putObject("titles").put("starling", "Starling").put("a<b&c", "Other");
    tree.path("cells")
        .valueStream()
        .filter(cell -> cell.path("fault").asString().equals("cut"))
        .forEach(cell -> ((ObjectNode) cell).put("fault", "poweroff"));
    return tree;
  }
}
