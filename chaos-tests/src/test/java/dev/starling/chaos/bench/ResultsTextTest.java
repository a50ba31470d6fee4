package dev.starling.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ResultsTextTest {
  @Test
  void thereIsALineForEachCell() {
    assertThat(ResultsText.lines(SampleResults.some()))
        .anyMatch(line -> line.matches("cut +starling +3 +183.0 +190.5 +190.5 +190.5 .* 37 +39 .*"))
        .anyMatch(line -> line.matches("cut +a<b&c +3 +3100.0 +none +none +none .*"))
        .anyMatch(line -> line.matches("return +starling +1 +900.0 .*"));
  }

  @Test
  void costsFalseFailoversAndFailuresFollow() {
    assertThat(ResultsText.lines(SampleResults.some()))
        .anyMatch(line -> line.matches("starling +1.5 \\(2.0\\) +95.0 \\(100.0\\) .*"))
        .anyMatch(line -> line.contains("0 false failovers in 5.0 minutes"))
        .anyMatch(line -> line.contains("a<b&c kill, round 1"));
  }

  @Test
  void aFigureThatBothBuildsHaveGetsItsRatio() {
    Results results =
        new Results(
            "2 cores",
            3,
            List.of("starling-fast", "starling-fast-baseline"),
            new TreeMap<>(),
            List.of(),
            List.of(),
            List.of(new Cost("starling-fast", 30, List.of(new Cost.PerNode(1, 90, 0, 0)))),
            List.of(),
            List.of(),
            List.of(),
            List.of(
                new ColdStart("starling-fast", List.of(2_000.0), List.of(600.0)),
                new ColdStart("starling-fast-baseline", List.of(2_000.0), List.of(800.0))));

    assertThat(ResultsText.lines(results))
        .anyMatch(line -> line.matches("starling-fast +start: .* 600.00 +800.00 +0.75"))
        .noneMatch(line -> line.contains("CPU at rest"));
  }

  @Test
  void nothingMeasuredIsOneLine() {
    assertThat(ResultsText.lines(SampleResults.none())).hasSize(1);
  }
}
