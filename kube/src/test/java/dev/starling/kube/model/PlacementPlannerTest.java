package dev.starling.kube.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.kube.plan.PlacementPlanner;
import dev.starling.kube.plan.Planned;
import dev.starling.kube.plan.Planner;
import dev.starling.kube.plan.Self;
import dev.starling.kube.plan.Unplanned;
import dev.starling.kube.watch.cache.codec.CacheContent;
import dev.starling.kube.watch.cache.codec.SnapshotCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlacementPlannerTest {
  private static final String PREFER = "starling.dev/prefer";
  private static final String FAILBACK = "starling.dev/failback";
  private static final List<String> IP = List.of("10.20.30.1");

  private final World world = World.of("n1", "n2", "n3").ad(World.everything("all"));

  @ParameterizedTest
  @ValueSource(
      strings = {"n3,n1", " n3, n1,\n", "n3 n1", "[n3, n1]", "[\"n3\",\"n1\"]", "n3\r\nn1"})
  void aListOfNodesIsReadAsPeopleWriteIt(String text) {
    add("web", 1, IP, PREFER, text);
    add("plain", 2, List.of("10.20.30.2"));

    assertThat(plan().rules().services()).isEqualTo(Map.of("default/web", prefer("n3", "n1")));
    assertThat(plan().faults()).isEmpty();
  }

  @Test
  void anEmptyListOverridesTheDefault() {
    add("web", 1, IP, PREFER, "");

    assertThat(plan().rules().services()).isEqualTo(Map.of("default/web", prefer()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1;n2", "N1", "n1,n1", "zone=a", "n1\u001b[31m", "- n1"})
  void aBadListIsReportedAndTheOtherAnnotationApplies(String text) {
    add("web", 1, IP, PREFER, text, FAILBACK, "PT5S");

    assertThat(plan().rules().services().values())
        .extracting(ServiceRule::preference)
        .containsExactly(new Preference(null, Duration.ofSeconds(5)));
    assertThat(plan().faults())
        .singleElement()
        .asString()
        .startsWith("SERVICE default/web: PREFER (starling.dev/prefer is ignored: ")
        .doesNotContain("\u001b");
  }

  @Test
  void longValuesAreRefusedWithAShortReport() {
    String many = IntStream.range(0, 251).mapToObj(i -> "n" + i).collect(Collectors.joining(","));
    add("many", 1, IP, PREFER, many);
    add("long", 2, List.of("10.20.30.2"), PREFER, "n".repeat(200_000), FAILBACK, "1".repeat(999));

    assertThat(plan().rules().services()).isEmpty();
    assertThat(plan().faults()).hasSize(3).allMatch(fault -> fault.detail().length() <= 320);
  }

  @Test
  void anyTextIsEitherAListOrAFault() {
    Random random = new Random(1);
    String letters = "n12,, .-[]\"'\n\u0000éN";
    for (int round = 0; round < 500; round++) {
      world.services.clear();
      world.endpoints.clear();
      String text =
          random
              .ints(random.nextInt(9), 0, letters.length())
              .mapToObj(at -> letters.substring(at, at + 1))
              .collect(Collectors.joining());
      add("web", 1, IP, PREFER, text);
      PlacementPlanner.Result result = plan();

      assertThat(result.faults().stream().anyMatch(fault -> fault.reason().equals("PREFER")))
          .as(text)
          .isEqualTo(result.rules().services().isEmpty());
    }
  }

  @Test
  void anUnknownNodeIsReportedAndStaysInTheList() {
    add("web", 1, IP, PREFER, "n9,n2");
    PlacementPlanner.Result result = plan(world.snapshot(), new Preference(List.of("n8"), null));

    assertThat(result.rules().services()).isEqualTo(Map.of("default/web", prefer("n9", "n2")));
    assertThat(result.faults())
        .extracting(Unplanned::toString)
        .containsExactly(
            "SERVICE default/web: PREFER_NODE (the cluster has no Node n9)",
            "setting prefer: PREFER_NODE (the cluster has no Node n8)");
  }

  @Test
  void eachValueOfASharedIpComesFromTheOldestServiceThatHasIt() {
    add("z", 1, IP, PREFER, "n2");
    add("b", 2, IP, PREFER, "n3", FAILBACK, "PT5S");
    add("a", 3, IP, PREFER, "n2");

    assertThat(plan().rules().services().values())
        .extracting(ServiceRule::preference)
        .containsExactly(new Preference(List.of("n2"), Duration.ofSeconds(5)));
    assertThat(plan().faults())
        .extracting(Unplanned::toString)
        .containsExactly(
            "SERVICE default/b: PLACEMENT_CONFLICT (starling.dev/prefer is ignored: the older Service"
                + " default/z shares an IP and has another value)");
  }

  @Test
  void theRuleCoversAllIpsOfServicesThatAreConnectedByOthers() {
    add("four", 1, IP, PREFER, "n2");
    add("six", 2, List.of("1000::1", "10.20.30.2"));
    add("both", 3, List.of("10.20.30.1", "1000::1"));

    assertThat(plan().rules().services())
        .isEqualTo(
            Map.of(
                "default/four default/both", prefer("n2"),
                "default/six default/both", prefer("n2"),
                "default/six", prefer("n2")));
  }

  @Test
  void aSharedIpKeepsItsRuleWhileTheAnnotatedServiceHasNoEndpoint() {
    add("old", 1, IP, PREFER, "n2");
    world.endpoints.clear();
    add("new", 2, IP);

    assertThat(plan().rules().services()).isEqualTo(Map.of("default/new", prefer("n2")));
  }

  @Test
  void aServiceThatMayNotShareTheIpCannotMoveIt() {
    add("old", 1, IP);
    add("new", 2, IP, PREFER, "n2", "metallb.io/allow-shared-ip", "another");

    assertThat(world.reason("new")).isEqualTo("ipTaken");
    assertThat(plan().rules().services()).isEmpty();
  }

  @Test
  void aCacheFileOfFormatOneKeepsTheRules() throws IOException {
    add("web", 1, IP, PREFER, "n3,n1", FAILBACK, "PT5S");
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    SnapshotCodec.write(world.snapshot(), file, Integer.MAX_VALUE);
    var read =
        (CacheContent.Good)
            SnapshotCodec.decode(
                () -> new ByteArrayInputStream(file.toByteArray()), Integer.MAX_VALUE);

    assertThat(ModelRules.DEFAULTS.annotations())
        .as("kept by the watch")
        .contains(PREFER, FAILBACK);
    assertThat(file.toString(UTF_8)).startsWith("starling-kube 1 ");
    assertThat(plan(read.snapshot(), Preference.NONE)).isEqualTo(plan());
    assertThat(plan().rules().services()).hasSize(1);
  }

  private void add(String name, int second, List<String> ips, String... annotations) {
    SortedMap<String, String> all = new TreeMap<>(World.map(annotations));
    all.putIfAbsent("metallb.io/allow-shared-ip", "key");
    world.service(
        new KubeService(
            new ObjectName("default", name),
            "uid-" + name,
            "2026-01-01T00:00:0" + second + "Z",
            "LoadBalancer",
            null,
            "Cluster",
            World.map(),
            all,
            ips,
            ServiceTraffic.NONE,
            0,
            ServicePods.USUAL),
        World.ready("n1"));
  }

  private PlacementPlanner.Result plan() {
    return plan(world.snapshot(), Preference.NONE);
  }

  private static PlacementPlanner.Result plan(Snapshot snapshot, Preference defaults) {
    Planned planned =
        Planner.plan(
            Resolver.resolve(snapshot, ModelRules.DEFAULTS, "observer"), new Self("n1", 16, false));
    return PlacementPlanner.plan(snapshot, planned, defaults, (text, _) -> Duration.parse(text));
  }

  private static ServiceRule prefer(String... nodes) {
    return new ServiceRule(new Preference(List.of(nodes), null), null, ServiceHealth.HEALTHY);
  }
}
