package dev.starling.chaos.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.FlightRecord;
import dev.starling.core.SpeakerState;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.kube.model.WithheldReason;
import dev.starling.membership.DropReason;
import dev.starling.speaker.app.SpeakerFeatures;
import dev.starling.speaker.serve.metrics.Metric;
import dev.starling.speaker.serve.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The alert rules speak of metrics and of values that there are. */
final class AlertRulesTest {
  private static final Path FOLDER = PackageFiles.HOME.resolve("kustomize/components/monitoring");
  static final Path CASES =
      PackageFiles.HOME.resolve("chaos-tests/src/test/resources/alert-cases.yaml");
  private static final Pattern METRIC = Pattern.compile("(starling_\\w+)(?:\\{([^}]*)})?");
  private static final Pattern MATCHER = Pattern.compile("(\\w+)(?:=~?|!~|!=)\"([^\"]*)\"");

  private static final Map<String, List<String>> VALUES =
      Map.of(
          "reason", reasons(),
          "state", words(SpeakerState.values()),
          "cause", causes(),
          "kind", List.of("services", "endpointslices", "nodes", "pods", "writer"),
          "result", List.of("applied", "refused", "ended"));

  @Test
  void everyMetricAndLabelOfARuleExists() throws IOException {
    for (JsonNode rule : rules()) {
      Matcher metrics = METRIC.matcher(rule.path("expr").asString());
      while (metrics.find()) {
        Metric metric = metric(metrics.group(1));
        Matcher labels = MATCHER.matcher(metrics.group(2) == null ? "" : metrics.group(2));
        while (labels.find()) {
          assertThat(metric.labels()).as("%s", rule).contains(labels.group(1));
          assertThat(VALUES.get(labels.group(1)))
              .as("%s", rule)
              .containsAll(Arrays.asList(labels.group(2).split("\\|", -1)));
        }
      }
    }
  }

  @Test
  void everyRuleSaysWhatToThinkOfIt() throws IOException {
    List<JsonNode> rules = rules();

    assertThat(rules).hasSizeGreaterThan(10);
    assertThat(rules.stream().map(rule -> rule.path("alert").asString())).doesNotHaveDuplicates();
    for (JsonNode rule : rules) {
      assertThat(rule.path("alert").asString()).startsWith("Starling");
      assertThat(rule.at("/labels/severity").asString()).isIn("critical", "warning");
      assertThat(rule.at("/annotations/summary").asString()).isNotBlank();
      assertThat(rule.at("/annotations/description").asString()).isNotBlank();
    }
  }

  @Test
  void eachRunbookUrlLeadsToTheAlertsOwnSection() throws IOException {
    String page = "docs/guides/alerts.md";
    List<String> sections =
        Pattern.compile("(?m)^### (\\w+)\n+[^#\n]")
            .matcher(Files.readString(PackageFiles.HOME.resolve(page)))
            .results()
            .map(heading -> heading.group(1))
            .toList();

    assertThat(rules().stream().map(rule -> rule.path("alert").asString()))
        .containsExactlyInAnyOrderElementsOf(sections);
    for (JsonNode rule : rules()) {
      assertThat(rule.at("/annotations/runbook_url").asString())
          .isEqualTo(page + "#" + rule.path("alert").asString().toLowerCase(Locale.ROOT));
    }
  }

  /** {@link AlertRulesIT} runs the cases. */
  @Test
  void everyRuleHasACaseInWhichItFiresAndThenClears() throws IOException {
    List<String> alerts = rules().stream().map(rule -> rule.path("alert").asString()).toList();
    Set<String> covered = new TreeSet<>();
    for (JsonNode test : PackageFiles.documents(CASES).getFirst().path("tests")) {
      Map<String, Integer> firedAt = new HashMap<>();
      for (JsonNode check : test.path("alert_rule_test")) {
        String alert = check.path("alertname").asString();
        int minute = Integer.parseInt(check.path("eval_time").asString().replaceFirst("m$", ""));
        // promtool finds no alerts for a misspelt name either.
        assertThat(alerts).contains(alert);
        if (!check.path("exp_alerts").isEmpty()) {
          firedAt.put(alert, minute);
        } else if (minute > firedAt.getOrDefault(alert, Integer.MAX_VALUE)) {
          covered.add(alert);
        }
      }
    }
    assertThat(covered).containsAll(alerts);
  }

  @Test
  void theScrapeFindsTheServiceAndTheRulesItsJob() throws IOException {
    JsonNode service = PackageFiles.documents(FOLDER.resolve("service.yaml")).getFirst();
    JsonNode monitor = PackageFiles.documents(FOLDER.resolve("servicemonitor.yaml")).getFirst();
    String name =
        PackageFiles.documents(FOLDER.resolve("kustomization.yaml"))
            .getFirst()
            .at("/labels/0/pairs/app.kubernetes.io~1name")
            .asString();
    JsonNode wanted = monitor.at("/spec/selector/matchLabels");

    assertThat(wanted.path("app.kubernetes.io/name").asString()).isEqualTo(name);
    assertThat(wanted.path("app.kubernetes.io/component"))
        .isEqualTo(service.at("/metadata/labels/app.kubernetes.io~1component"));
    assertThat(monitor.at("/spec/endpoints/0/port")).isEqualTo(service.at("/spec/ports/0/name"));
    assertThat(rules().stream().map(rule -> rule.path("expr").asString()))
        .filteredOn(expression -> expression.contains("job="))
        .isNotEmpty()
        .allMatch(
            expression ->
                expression.contains("job=\"" + service.at("/metadata/name").asString() + "\""));
  }

  static List<JsonNode> rules() throws IOException {
    List<JsonNode> rules = new ArrayList<>();
    PackageFiles.documents(FOLDER.resolve("prometheusrule.yaml"))
        .getFirst()
        .at("/spec/groups/0/rules")
        .forEach(rules::add);
    return rules;
  }

  private static Metric metric(String title) {
    return Metrics.all(SpeakerFeatures.metrics()).stream()
        .filter(metric -> metric.title().equals(title))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no metric " + title));
  }

  private static List<String> causes() {
    List<String> causes = new ArrayList<>(words(FlightRecord.Cause.values()));
    causes.addAll(List.of("settings_differ", "bgp_session_down", "bfd_down", "bgp_route_unsent"));
    causes.addAll(List.of("assign_waiting", "assign_failing", "assign_contested"));
    causes.addAll(List.of("service_pending", "pool_faulty", "ip_kept", "address_conflict"));
    causes.add("clock_offset");
    causes.addAll(
        words(new ProblemCode[] {ProblemCode.PROMOTION_BLOCKED, ProblemCode.PROMOTION_FAILED}));
    Stream.of(AssignmentFinding.Cause.values())
        .map(AssignmentFinding.Cause::word)
        .forEach(causes::add);
    return causes;
  }

  private static List<String> reasons() {
    List<String> reasons = new ArrayList<>(words(DropReason.values()));
    Stream.of(WithheldReason.values()).map(WithheldReason::word).forEach(reasons::add);
    return reasons;
  }

  private static List<String> words(Enum<?>[] values) {
    return Stream.of(values).map(value -> value.name().toLowerCase(Locale.ROOT)).toList();
  }
}
