package dev.starling.kube.deadnode.marks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.core.step.problems.Problem;
import dev.starling.kube.deadnode.DeadNodeProber;
import dev.starling.kube.deadnode.marks.rules.Authority;
import dev.starling.kube.deadnode.marks.rules.Scope;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.NodeRules;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.OwnPool;
import dev.starling.kube.model.Resolver;
import dev.starling.kube.model.ServicePods;
import dev.starling.kube.model.ServiceTraffic;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.SpeakerPod;
import dev.starling.membership.MemberId;
import dev.starling.membership.PeerQueries;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.settings.config.marks.DeadNodeMode;
import dev.starling.settings.config.marks.MarkSettings;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class DeadNodesTest {
  private static final class NoPeers implements PeerQueries {
    @Override
    public void register(String kind, UnaryOperator<String> answerer) {}

    @Override
    public SortedMap<String, String> ask(String kind, String argument, Predicate<String> nodes) {
      return new TreeMap<>();
    }
  }

  private static final String HOME = "starling-system";

  private final DeadNodes deadNodes = observing(/* allServices= */ false);

  private static DeadNodes observing(boolean allServices) {
    var settings = new MarkSettings(DeadNodeMode.LOG, allServices, /* backends= */ false);
    return new DeadNodes("n1", settings, /* events= */ false, new NoPeers());
  }

  @AfterEach
  void close() {
    deadNodes.close();
  }

  @Test
  void anAnnotationThatIsNeitherTrueNorFalseIsReported() {
    Snapshot snapshot = snapshot(Map.of("a", " True ", "b", "false", "c", "yes", "d", ""));
    deadNodes.snapshot(snapshot);

    assertThat(Scope.of(snapshot).services()).containsExactly(new ObjectName("shop", "a"));
    assertThat(deadNodes.problems(HOME))
        .extracting(Problem::message)
        .containsExactly(
            "The annotation starling.dev/mark-dead-pods of shop/c, shop/d is neither true nor"
                + " false, and is ignored.");
  }

  @Test
  void allServicesAreThoseThatThePlanServesAndThatDoNotOptOut() {
    Map<String, String> annotations =
        Map.of("in", "true", "out", "False", "no", "no", "otherIn", "true", "otherOut", "false");
    SortedMap<ObjectName, KubeService> services = new TreeMap<>();
    for (String name : List.of("plain", "in", "out", "no", "other", "otherIn", "otherOut")) {
      String type = name.startsWith("other") ? "example.com/other" : null;
      String ip = "192.0.2." + (100 + services.size());
      services.put(shop(name), service(name, annotations.get(name), type, List.of(ip)));
    }
    services.put(shop("pending"), service("pending", null, null, List.of()));
    services.put(shop("foreign"), service("foreign", null, null, List.of("198.51.100.1")));
    var snapshot = new Snapshot(services, List.of(), new TreeMap<>(), new TreeMap<>(), null);
    var pool = new OwnPool("pool", List.of("192.0.2.0/24"), List.of(), false);
    var rules = new ModelRules("", NodeRules.DEFAULTS, "policy", List.of(pool));

    Scope scope = Scope.ofAll(snapshot, Resolver.resolve(snapshot, rules, "n1").services());

    assertThat(scope.services())
        .containsExactlyInAnyOrder(shop("plain"), shop("in"), shop("otherIn"));
    assertThat(scope.optedOut())
        .containsExactlyInAnyOrder(shop("out"), shop("no"), shop("otherOut"));
    assertThat(Scope.of(snapshot).services())
        .containsExactlyInAnyOrder(shop("in"), shop("otherIn"));
    assertThat(Scope.of(snapshot).optedOut()).isEmpty();
  }

  @Test
  void withAllServicesAMisspeltAnnotationCountsAsFalse() {
    try (var all = observing(/* allServices= */ true)) {
      all.snapshot(snapshot(Map.of("a", "no")));

      assertThat(all.problems(HOME))
          .singleElement()
          .matches(problem -> problem.message().endsWith("and counts as false."));
    }
  }

  @Test
  void anInternalErrorEndsOnlyTheMarkingAndIsReported() {
    var broken =
        new DeadNodeProber(
            (_, _, _) -> {
              throw new IllegalStateException("a defect");
            },
            0);
    deadNodes.start(broken, () -> Authority.NONE);
    deadNodes.snapshot(snapshot(Map.of()));
    List<MemberId> members = Stream.of("n1", "n2").map(node -> MemberId.of(node, 1)).toList();
    deadNodes.viewInstalled(new View(new ViewId(members.getFirst(), 1), members, List.of()), 0);

    await().until(() -> !deadNodes.problems(HOME).isEmpty());
    assertThat(deadNodes.problems(HOME))
        .singleElement()
        .returns("dead_node_marking_ended", Problem::cause)
        .matches(problem -> problem.message().contains("a defect"));
  }

  private static ObjectName shop(String name) {
    return new ObjectName("shop", name);
  }

  private static KubeService service(
      String name, @Nullable String annotation, @Nullable String type, List<String> ips) {
    SortedMap<String, String> annotations = new TreeMap<>();
    if (annotation != null) {
      annotations.put(Scope.ANNOTATION, annotation);
    }
    return new KubeService(
        shop(name),
        "",
        "",
        "LoadBalancer",
        type,
        null,
        new TreeMap<>(),
        annotations,
        ips,
        ServiceTraffic.NONE,
        0,
        ServicePods.USUAL);
  }

  private static Snapshot snapshot(Map<String, String> annotationByService) {
    SortedMap<ObjectName, KubeService> services = new TreeMap<>();
    annotationByService.forEach(
        (name, value) -> services.put(shop(name), service(name, value, null, List.of())));
    SortedMap<String, SpeakerPod> speakers = new TreeMap<>();
    for (String node : List.of("n1", "n2")) {
      speakers.put(node, new SpeakerPod(node, node, "127.0.0.1", "Running"));
    }
    return new Snapshot(services, List.of(), new TreeMap<>(), speakers, null);
  }
}
