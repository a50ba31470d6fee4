package dev.starling.chaos.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.speaker.app.SpeakerFeatures;
import dev.starling.speaker.serve.metrics.Metric;
import dev.starling.speaker.serve.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The dashboard and the monitoring page, as far as they can be checked without Prometheus. */
final class DashboardTest {
  private static final Pattern METRIC = Pattern.compile("(starling_\\w+)(?:\\{([^}]*)})?");
  private static final Pattern MATCHER = Pattern.compile("(\\w+)(?:=~?|!~|!=)\"");
  private static final Set<String> TARGET_LABELS = Set.of("job", "cluster", "namespace");

  private final Dashboard dashboard;

  DashboardTest() throws IOException {
    dashboard = new Dashboard();
  }

  /** The operator gives each target a label of that name. ChartIT compares the chart's monitor. */
  @Test
  void theServiceMonitorKeepsTheLabelServiceOfTheMetrics() {
    assertThat(Needs.home().resolve("kustomize/components/monitoring/servicemonitor.yaml"))
        .content()
        .contains("\n      honorLabels: true\n");
  }

  @Test
  void everyMetricAndLabelExists() throws IOException {
    dashboard.queries().forEach(query -> assertKnown(query.text()));
    assertKnown(MonitoringPage.text());
  }

  @Test
  void everyMetricIsLimitedToTheChosenGroup() {
    for (Dashboard.Query query : dashboard.queries()) {
      METRIC
          .matcher(query.text())
          .results()
          .forEach(
              metric ->
                  assertThat(metric.group(2))
                      .as(query.title())
                      .startsWith("job=\"$job\", cluster=\"$cluster\", namespace=\"$namespace\""));
    }
    assertThat(dashboard.json().findValues("datasource"))
        .isNotEmpty()
        .allMatch(source -> source.path("uid").asString().equals("$datasource"));
  }

  /** This metric has a series for each node and IP. */
  @Test
  void noQueryReadsTheRoutesOfAllNodes() {
    assertThat(dashboard.queries())
        .noneMatch(query -> query.text().contains("starling_bgp_ip_announced"));
  }

  /** Reduced over the time range, a current value would keep the last one of a dead speaker. */
  @Test
  void aNumberIsEitherCurrentOrASumOfEvents() {
    for (JsonNode panel : dashboard.json().path("panels")) {
      if (Set.of("stat", "table").contains(panel.path("type").asString())) {
        boolean isSum = panel.at("/options/reduceOptions/calcs/0").asString().equals("sum");
        assertThat(panel.path("targets"))
            .as(panel.path("title").asString())
            .isNotEmpty()
            .allMatch(target -> target.path("instant").asBoolean() != isSum);
      }
    }
  }

  @Test
  void thePanelsHaveTheirOwnIdsAndPlaces() {
    Set<List<Integer>> taken = new HashSet<>();
    JsonNode panels = dashboard.json().path("panels");
    for (JsonNode panel : panels) {
      JsonNode at = panel.path("gridPos");
      int width = at.path("w").asInt();
      assertThat(at.path("x").asInt() + width).isLessThanOrEqualTo(24);
      for (int cell = 0; cell < width * at.path("h").asInt(); cell++) {
        var place =
            List.of(at.path("x").asInt() + cell % width, at.path("y").asInt() + cell / width);
        assertThat(taken.add(place)).as(panel.path("title").asString()).isTrue();
      }
    }
    assertThat(panels).extracting(panel -> panel.path("id").asInt()).doesNotHaveDuplicates();
  }

  /** {@code kubectl apply} keeps a copy in an annotation, and annotations may have 256 KiB. */
  @Test
  void theChartHasTheSameFileAndItFitsIntoAnAnnotation() throws IOException {
    assertThat(Needs.home().resolve("charts/starling/files/dashboard.json"))
        .as("bin/manifests copies it")
        .hasSameBinaryContentAs(Dashboard.FILE);
    assertThat(Files.size(Dashboard.FILE)).isLessThan(180_000);
  }

  private static void assertKnown(String text) {
    for (var found : METRIC.matcher(text).results().toList()) {
      Metric metric = metric(found.group(1));
      MATCHER
          .matcher(found.group(2) == null ? "" : found.group(2))
          .results()
          .map(label -> label.group(1))
          .filter(label -> !TARGET_LABELS.contains(label))
          .forEach(label -> assertThat(metric.labels()).as(found.group()).contains(label));
    }
  }

  private static Metric metric(String name) {
    String histogram = name.replaceFirst("_(count|sum|bucket)$", "");
    return Metrics.all(SpeakerFeatures.metrics()).stream()
        .filter(it -> it.title().equals(it.type() == Metric.Type.HISTOGRAM ? histogram : name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no metric " + name));
  }
}
