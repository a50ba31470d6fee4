package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.kube.Helm;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.SpeakerImage;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.observe.RequestClient;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * With the README's install on real kubelets, an operator's ordinary work fails no request. The
 * last case reuses the cluster for an unplanned death, which is final.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("kubernetes")
@Tag("connections")
@Tag("alone")
@Tag("long")
class PlannedWorkIT {
  /** Requests recover within a second of a node's death; the rest is for a busy machine. */
  private static final long RECOVERY_MILLIS = 10_000;

  private @Nullable PlannedWork started;

  private PlannedWork lab;

  @BeforeAll
  void install() {
    KubeNeeds.assumeNodes();
    SpeakerImage.assumeMade();
    lab =
        new PlannedWork(
            KubeLabSetup.find(Needs.home()), Helm.assume(3).program(), /* bgp= */ false);
    started = lab;
    lab.install();
  }

  @AfterAll
  void remove() {
    if (started != null) {
      started.close();
    }
  }

  @Test
  @Order(1)
  void aRollingUpdateFailsNoRequestAndMovesOnlyTheIpsOfTheLocalService() {
    PlannedPhase phase = lab.updateApplication();
    print(phase);

    assertUnnoticed(phase);
    assertThat(phase.moves("Local")).isNotEmpty();
    assertThat(phase.moves("Cluster")).isEmpty();
  }

  @Test
  @Order(2)
  void aDrainAndRebootOfEachNodeFailsNoRequest() {
    List<PlannedPhase> phases = lab.rebootNodes(PlannedWorkIT::print);

    assertThat(phases).hasSize(KubeLabSetup.NODES).allSatisfy(PlannedWorkIT::assertUnnoticed);
    for (String policy : WebApplication.POLICIES) {
      assertThat(phases).flatMap(phase -> phase.moves(policy)).isNotEmpty();
    }
  }

  @Test
  @Order(3)
  void aCordonOfAllNodesFailsNoRequest() {
    PlannedPhase phase = lab.cordonAll();
    print(phase);

    assertUnnoticed(phase);
  }

  @Test
  @Order(4)
  void aHelmUpgradeFailsNoRequestAndMovesNoIpThoughTheKeyChanges() {
    var secret = new Installation(lab.cluster().plane());
    String key = secret.newKey();
    List<String> keysBefore = keys();
    PlannedWork.Upgrade upgrade = lab.upgradeSpeakers(() -> secret.replaceKey(key));
    print(upgrade.phase());

    assertUnnoticed(upgrade.phase());
    assertThat(upgrade.phase().moves()).isEmpty();
    assertThat(upgrade.replaced()).isEqualTo(KubeLabSetup.NODES);
    assertThat(upgrade.streams()).isEqualTo(200);
    assertThat(upgrade.broken()).isZero();
    assertThat(keys()).hasSize(1).isNotEqualTo(keysBefore);
  }

  /**
   * Kubernetes lists the dead Pod for another 40 s or more. Until then, kube-proxy would send it
   * half of the requests to the {@code Cluster} Service, unless the speakers avoid it.
   */
  @Test
  @Order(5)
  void requestsAvoidADeadNodesPodLongBeforeKubernetesMissesTheNode() {
    String victim = lab.application().awaitNodes().getFirst();
    lab.recorder().step("power cut of " + victim);
    lab.cluster().powerOff(victim);
    Patience.pause(RECOVERY_MILLIS);
    PlannedPhase cut = lab.recorder().end("Power cut", _ -> List.of());
    Patience.pause(3_000);
    PlannedPhase after = lab.recorder().end("After the power cut", _ -> List.of());

    assertThat(after.failures()).as("%s%n%s", cut.describe(), after.describe()).isEmpty();
    assertThat(after.requests()).isPositive();
    assertThat(lab.cluster().node(victim).isMarkedReady())
        .as("Kubernetes has not noticed")
        .isTrue();
  }

  private List<String> keys() {
    return lab.statuses().stream().map(status -> status.newestKey().id()).distinct().toList();
  }

  private static void print(PlannedPhase phase) {
    System.out.println(phase.describe());
  }

  private static void assertUnnoticed(PlannedPhase phase) {
    assertThat(phase.failures()).as(phase.name()).isEmpty();
    // Four IPs are asked; a client that fell far behind that rate would prove little.
    assertThat(phase.requests())
        .isGreaterThan((int) (2 * phase.millis() / RequestClient.SLOW.intervalMillis()));
  }
}
