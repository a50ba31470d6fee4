package dev.starling.chaos.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.starling.chaos.bgp.BgpLab;
import dev.starling.chaos.monitoring.Dashboard.Query;
import dev.starling.chaos.monitoring.Prometheus.Series;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/**
 * The dashboard's queries on a real Prometheus. While it scraped, n3 restarted and failed its
 * check, the owner n1 lost its power, and the router stopped.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("status")
@Tag("long")
final class DashboardIT {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final int STEP = 2;
  private static final Pattern LABEL_VALUES = Pattern.compile("label_values\\((.*), (\\w+)\\)");

  private static final Group HOSTS = new Group(MonitoredLab.HOSTS_JOB, "", "");
  private static final Group PODS = new Group(MonitoredLab.PODS_JOB, "lab", "edge");
  private static final Group ALLOCATOR = new Group(MonitoredLab.PODS_JOB, "lab", "starling-system");

  private static final Set<String> OF_ALLOCATOR =
      Set.of("Services pending", "Pools", "Pool usage", "Services not served");

  private Dashboard dashboard;
  private BgpLab lab;
  private MonitoredLab monitored;
  private Prometheus prometheus;
  private long start;

  /** A choice of the dashboard's variables. */
  private record Group(String job, String cluster, String namespace) {}

  @BeforeAll
  void scrapeAFailover() throws IOException, InterruptedException {
    dashboard = new Dashboard();
    start = System.currentTimeMillis() / 1000;
    lab = MonitoredLab.network();
    monitored = new MonitoredLab(lab);
    prometheus = monitored.prometheus;
    // Two jobs scrape each host.
    await("count(starling_bgp_session_up == 1) == 6");
    await("count(starling_bfd_session_up == 1) == 6");
    await("count(starling_ip_owned{node='n1'}) == 3");
    await("starling_allocator_pending_services > 0");

    monitored.speakers.signal("n3", Posix.SIGTERM);
    monitored.speakers.setHealthy("n3", false);
    monitored.speakers.start("n3");
    monitored.speakers.awaitGroup(lab.nodes());
    await("count(changes(starling_start_time_seconds[5m]) == 1) == 2");
    await("count(starling_bgp_session_up == 1) == 6");

    lab.powerOff("n1");
    lab.router().stop();
    await("count(starling_failover_duration_seconds_count{cause='death'} offset 3s) == 2");
    await("count(starling_bgp_session_drops_total offset 3s > 0) == 4");
    await("count(starling_problems) >= 4");
    await("count(ALERTS{alertname='StarlingSpeakerMissing'}) == 4");
    await("count(up offset 1s == 0) == 2");
  }

  @AfterAll
  void close() {
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  void everyQueryHasAResultWithTheLabelsOfItsLegend() {
    SoftAssertions softly = new SoftAssertions();
    for (Query query : dashboard.queries()) {
      for (Group group : groupsOf(query)) {
        List<Series> result = run(query, group);
        softly.assertThat(result).as("%s for %s", query, group).isNotEmpty();
        softly
            .assertThat(result)
            .as("%s for %s", query, group)
            .allMatch(series -> series.labels().keySet().containsAll(query.labels()));
      }
    }
    softly.assertAll();
  }

  /** {@code or} and {@code unless} would hide a wrong name. */
  @Test
  void everySelectorMatchesASeriesByItself() {
    SoftAssertions softly = new SoftAssertions();
    for (Query query : dashboard.queries()) {
      for (String selector :
          Dashboard.selectors(query.with(variables(groupsOf(query).getFirst())))) {
        // Only a static BFD session has this metric; DashboardTest checks the name.
        if (!selector.startsWith("starling_bfd_session_shutdown{")) {
          softly.assertThat(prometheus.since(start, 1, selector)).as(selector).isNotEmpty();
        }
      }
    }
    softly.assertAll();
  }

  @Test
  void theVariablesOfferEachGroupAndStayEmptyWithoutTheirLabel() {
    assertThat(options(PODS))
        .isEqualTo(
            Map.of(
                "job", List.of(HOSTS.job, PODS.job),
                "cluster", List.of(PODS.cluster),
                "namespace", List.of(PODS.namespace, ALLOCATOR.namespace)));
    assertThat(options(HOSTS))
        .containsEntry("cluster", List.of())
        .containsEntry("namespace", List.of());
  }

  @Test
  void theTopRowCountsWhatIsWrongInTheChosenGroupOnly() {
    for (Group group : List.of(HOSTS, PODS)) {
      assertThat(only("Speakers down", group).last()).isEqualTo(1);
      assertThat(only("Missing members", group).last()).isEqualTo(1);
      assertThat(only("IPs without owner", group).last()).as("n1's own").isEqualTo(1);
      assertThat(only("Surplus owners", group).last()).isZero();
      assertThat(only("Links down", group).last()).isZero();
      assertThat(only("Checks failing", group).last()).isEqualTo(1);
      assertThat(only("BGP sessions down", group).last()).isEqualTo(2);
    }
    assertThat(only("Speakers down", ALLOCATOR).last()).isZero();
    assertThat(only("Services pending", ALLOCATOR).last()).isEqualTo(1);
    assertThat(only("Pool usage", ALLOCATOR).last()).isEqualTo(0.25);
  }

  @Test
  void theNewOwnerHasTheIpsAndTheDeadOneNone() {
    assertThat(owners(PODS))
        .isEqualTo(Map.of("10.77.0.128", "n2", "10.77.0.129", "n2", "10.77.0.130", "n3"));
    assertThat(owners(HOSTS)).hasSize(3).containsEntry("10.77.0.128", "10.77.0.2:7473");
  }

  @Test
  void theOneFailoverShowsOnceWithTheTimeThatTheSpeakerLogged() {
    List<Double> logged =
        monitored
            .speakers
            .speaker("n2")
            .log()
            .eventsSince(monitored.speakers.speaker("n2").startedNanos())
            .stream()
            .filter(event -> event.name().equals("failover"))
            .filter(event -> event.fields().path("cause").asString().equalsIgnoreCase("death"))
            .map(event -> event.fields().path("firstFrameMillis").asDouble() / 1000)
            .toList();
    assertThat(logged).as(this::speakerEvents).hasSize(1);
    assertThat(logged.getFirst()).as("at least the detection timeout").isGreaterThan(1.9);

    for (Group group : List.of(HOSTS, PODS)) {
      assertThat(only("Failovers after a death", group).sum()).isEqualTo(1);
      assertThat(only("Deaths of owners", group).values()).containsExactly(1.0);
      assertThat(only("Slowest failover", group).last())
          .isCloseTo(logged.getFirst(), within(0.001));
    }
  }

  @Test
  void theReplacementsOfMetalLbsMetricsHaveResults() throws IOException {
    assertThat(MonitoringPage.replacements())
        .hasSizeGreaterThan(25)
        .allSatisfy(query -> assertThat(prometheus.since(start, 1, query)).as(query).isNotEmpty());
  }

  private String speakerEvents() {
    return lab.nodes().stream()
        .map(monitored.speakers::speaker)
        .flatMap(speaker -> speaker.log().eventsSince(speaker.startedNanos()).stream())
        .map(event -> event.fields().toString())
        .collect(Collectors.joining("\n"));
  }

  private static List<Group> groupsOf(Query query) {
    return OF_ALLOCATOR.contains(query.title()) ? List.of(ALLOCATOR) : List.of(HOSTS, PODS);
  }

  private static Map<String, String> variables(Group group) {
    return Map.of(
        "job",
        group.job,
        "cluster",
        group.cluster,
        "namespace",
        group.namespace,
        "service",
        "",
        "__interval",
        STEP + "s",
        "__interval_ms",
        STEP + "000",
        "__rate_interval",
        "4s",
        "__range",
        "1h");
  }

  private List<Series> run(Query query, Group group) {
    String text = query.with(variables(group));
    return query.instant() ? prometheus.now(text) : prometheus.since(start, STEP, text);
  }

  private Series only(String title, Group group) {
    List<Series> result = run(dashboard.queries(title).getFirst(), group);
    assertThat(result).as("%s for %s", title, group).hasSize(1);
    return result.getFirst();
  }

  private Map<String, String> owners(Group group) {
    Map<String, String> owners = new HashMap<>();
    for (Series series : run(dashboard.queries("Owner of each IP").getFirst(), group)) {
      Map<String, String> labels = series.labels();
      owners.merge(
          labels.getOrDefault("ip", ""), labels.getOrDefault("instance", ""), String::concat);
    }
    return owners;
  }

  private Map<String, List<String>> options(Group group) {
    Map<String, List<String>> options = new TreeMap<>();
    for (JsonNode variable : dashboard.json().at("/templating/list")) {
      if (variable.path("type").asString().equals("query")) {
        String query = Dashboard.interpolate(variable.path("query").asString(), variables(group));
        Matcher call = LABEL_VALUES.matcher(query);
        assertThat(call.matches()).as(query).isTrue();
        options.put(
            variable.path("name").asString(), prometheus.labelValues(call.group(1), call.group(2)));
      }
    }
    return options;
  }

  private void await(String query) {
    BooleanSupplier holds =
        () -> {
          Patience.pause(100);
          return !prometheus.now(query).isEmpty();
        };
    String metric = query.replaceFirst(".*?(starling_\\w+|ALERTS|up\\b).*", "$1");
    Patience.await(query, LIMIT, holds, () -> prometheus.now(metric).toString());
  }
}
