package dev.starling.speaker.source.deadnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.membership.MemberId;
import dev.starling.membership.Problem;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.speaker.kube.deadnode.rules.Scope;
import dev.starling.speaker.kube.deadnode.rules.Standing;
import dev.starling.speaker.kube.model.KubeService;
import dev.starling.speaker.kube.model.ObjectName;
import dev.starling.speaker.kube.model.Snapshot;
import dev.starling.speaker.kube.model.SpeakerPod;
import dev.starling.speaker.report.overview.peers.PeerExchange;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeadNodesTest {
  private static final String HOME = "starling-system";

  private final DeadNodes deadNodes = new DeadNodes("n1", false, false, new PeerExchange());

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
  void anInternalErrorEndsOnlyTheMarkingAndIsReported() {
    var broken =
        new HostProber(
            _ -> {
              throw new IllegalStateException("a defect");
            },
            0);
    deadNodes.start(broken, () -> Standing.NONE);
    deadNodes.snapshot(snapshot(Map.of()));
    List<MemberId> members = Stream.of("n1", "n2").map(node -> MemberId.of(node, 1)).toList();
    deadNodes.viewInstalled(new View(new ViewId(members.getFirst(), 1), members, List.of()), 0);

    await().until(() -> !deadNodes.problems(HOME).isEmpty());
    assertThat(deadNodes.problems(HOME))
        .singleElement()
        .returns("dead_node_marking_ended", Problem::cause)
        .matches(problem -> problem.message().contains("a defect"));
  }

  private static Snapshot snapshot(Map<String, String> annotationByService) {
    SortedMap<ObjectName, KubeService> services = new TreeMap<>();
    annotationByService.forEach(
        (service, value) -> {
          var name = new ObjectName("shop", service);
          var annotations = new TreeMap<>(Map.of(Scope.ANNOTATION, value));
          services.put(
              name,
              new KubeService(
                  name,
                  "",
                  "",
                  "LoadBalancer",
                  null,
                  null,
                  new TreeMap<>(),
                  annotations,
                  List.of()));
        });
    SortedMap<String, SpeakerPod> speakers = new TreeMap<>();
    for (String node : List.of("n1", "n2")) {
      speakers.put(node, new SpeakerPod(node, node, "127.0.0.1", "Running"));
    }
    return new Snapshot(services, List.of(), new TreeMap<>(), speakers, null);
  }
}
