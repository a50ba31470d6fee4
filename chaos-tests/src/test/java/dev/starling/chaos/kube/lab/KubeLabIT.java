package dev.starling.chaos.kube.lab;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Deadlines;
import dev.starling.chaos.Needs;
import dev.starling.chaos.doctor.Diagnosis;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.Kubectl;
import dev.starling.chaos.kube.Outcome;
import dev.starling.chaos.kube.SpeakerImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.ObjectMapper;

/**
 * What a user of Kubernetes does with Starling, on real parts: the image, the overlay that needs no
 * key, a Service, a node without power, a new key, a rollout.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("kubernetes")
@Tag("connections")
@Tag("alone")
@Tag("long")
class KubeLabIT {

  /** The speakers watch the Secret. The kubelet would need about a minute to update the file. */
  private static final double ROTATION_LIMIT_MILLIS = 10_000;

  private @Nullable KubeLab started;

  private KubeLab lab;
  private List<KubeFigures.Assigned> assigned;

  @BeforeAll
  void install() throws IOException, InterruptedException {
    KubeNeeds.assumeNodes();
    SpeakerImage.assumeMade();
    lab = KubeLab.start(KubeLabSetup.find(Needs.home()));
    started = lab;
    lab.installation().addComponent("connections");
    lab.installation().addSetting("connections: off");
    lab.install();
    lab.deployEcho();

    lab.cluster().favourPods();
    lab.awaitWarmUp();
    assigned = lab.assign();
    lab.awaitSteadyAnew();
  }

  @BeforeEach
  void favourPods() {
    lab.cluster().favourPods();
  }

  @AfterAll
  void leavesNothingBehind() throws IOException {
    if (started == null) {
      return;
    }
    Path folder = started.cluster().plane().kubeconfig().getParent();
    started.close();
    assertThat(folder).doesNotExist();
    try (Stream<Path> namespaces = Files.list(Path.of("/run/netns"))) {
      assertThat(namespaces.map(path -> path.getFileName().toString()))
          .noneMatch(name -> name.startsWith("kub" + ProcessHandle.current().pid()));
    }
  }

  @Test
  void aNewServiceGetsItsIpsFromTheSpeakersAndIsAnsweredInBothFamilies() {
    assertThat(lab.ipsOf(Workload.LOCAL)).isEqualTo(lab.plan().serviceIps());
    assertThat(assigned)
        .allSatisfy(
            each -> {
              assertThat(each.owner()).isIn(lab.plan().nodes());
              assertThat(each.firstFrame()).isPositive();
            });
  }

  @Test
  void theDoctorFindsNothingWrongInAPod() throws IOException {
    String command = "exec -n starling-system ds/starling-speaker -- starling doctor --json";
    Outcome outcome = lab.cluster().plane().kubectl().attempt(List.of(command.split(" ", -1)), "");
    Diagnosis diagnosis =
        new Diagnosis(
            outcome.isSuccess() ? 0 : 3,
            new ObjectMapper().readTree(outcome.output().lines().findFirst().orElseThrow()));
    System.out.println(diagnosis);
    assertThat(diagnosis.complaints()).isEmpty();
    diagnosis.passes("capabilities", "kernel-arp", "announcers", "peer-path", "api-rights");
  }

  @Test
  void aNodeWithoutPowerLosesItsIpsAndTakesThemBackWithIt() {
    KubeFigures.Outage outage = new PowerCut(lab).run();

    assertThat(outage.takeovers())
        .allSatisfy(
            each -> {
              assertThat(each.newOwner()).isEqualTo(lab.plan().nextOwner());

              assertThat(each.firstReply()).isLessThan(Deadlines.WITHOUT_GRACE_MILLIS);
              assertThat(each.home()).isPositive();
            });
    assertThat(outage.log()).anyMatch(line -> line.contains(" failover from " + outage.victim()));
    // Connections to the dead endpoint fail for as long as the control plane trusts its node.
    KubeFigures.Balanced balanced = outage.balanced();
    assertThat(balanced.moved()).isLessThan(Deadlines.WITHOUT_GRACE_MILLIS);
    assertThat(balanced.failed()).isBetween(1, balanced.connections() - 1);
    assertThat(requireNonNull(balanced.lastFailed()) - requireNonNull(balanced.notReady()))
        .isLessThan(12_000);
  }

  @Test
  void annotatedServicesKeepTheirConnectionsThroughADrainAndTheFailback() {
    new KeptConnections(lab).annotated(KeptConnections::surviveADrainAndTheFailback);
  }

  @Test
  void aTerminatingPodKeepsItsConnections() {
    new KeptConnections(lab).annotated(KeptConnections::stayWithATerminatingPod);
  }

  /** Runs late: a second power cut delays the failback, which the first one measures. */
  @Test
  @Order(Integer.MAX_VALUE - 2)
  void waitingClientsAreWokenAfterAPowerCut() {
    new KeptConnections(lab).annotated(KeptConnections::areResetAfterAPowerCut);
  }

  @Test
  void aNewKeyInTheSecretDisturbsNobody() {
    KubeFigures.Rotation rotation = new KeyChange(lab).run();

    assertThat(rotation.to()).isNotEqualTo(rotation.from());
    assertThat(rotation.millis() - rotation.kubectlMillis()).isLessThan(ROTATION_LIMIT_MILLIS);
    assertThat(rotation.views()).isZero();
    assertThat(rotation.lostProbes()).containsOnly(0);
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void aRolloutMovesNoIpAndBreaksNoConnectionThoughTheKeyChanges() {
    List<String> before = keys();
    String key = lab.installation().newKey();
    KubeFigures.Rollout rollout = new Rollout(lab).run(() -> lab.installation().replaceKey(key));

    assertThat(keys()).hasSize(1).isNotEqualTo(before);

    assertThat(lab.ipsOf(Workload.LOCAL)).isEqualTo(lab.plan().serviceIps());
    assertThat(lab.ipsOf(Workload.BALANCED)).containsExactly(lab.balancedIp());
    assertThat(rollout.speakers()).isEqualTo(KubeLabSetup.NODES);
    assertThat(rollout.connections()).isEqualTo(200);
    assertThat(rollout.broken()).as("%s", rollout).isZero();
    assertThat(lab.installation().log(rollout.owner(), Instant.EPOCH))
        .noneMatch(line -> line.contains(" failover from "));
    assertThat(rollout.moves())
        .allSatisfy(
            each -> {
              assertThat(each.standIn()).isNull();
              assertThat(each.lostProbes()).isZero();
            });
  }

  @Test
  void aNodeThatTheDaemonSetStopsSelectingHandsOverAtOnce() {
    lab.awaitWarmUp();
    String owner = lab.plan().firstOwner();
    Kubectl kubectl = lab.cluster().plane().kubectl();
    long since = System.nanoTime();
    kubectl.run("taint", "node", owner, "retired=yes:NoSchedule");
    try {
      kubectl.run(
          "delete", "pods", "-n", "starling-system", "--field-selector=spec.nodeName=" + owner);
      for (String ip : lab.plan().serviceIps()) {
        assertThat(lab.observed(ip, since, owner).newOwner(since))
            .isEqualTo(lab.plan().nextOwner());
      }
    } finally {
      kubectl.run("taint", "node", owner, "retired-");
      lab.installation().awaitRollout();
      lab.awaitSteadyAnew();
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void allPodsOfABalancedServiceShareItsConnections() {
    new BalancedPods(lab).shareTheConnectionsAndKeepThemThroughPlannedWorkAndAPowerCut();
  }

  private List<String> keys() {
    return lab.plan().nodes().stream()
        .map(node -> lab.status(node).orElseThrow().newestKey().id())
        .distinct()
        .toList();
  }
}
