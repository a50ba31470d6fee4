package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.Needs;
import dev.starling.chaos.kube.KubeClusterSetup;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.SpeakerImage;
import dev.starling.chaos.netns.Command;
import java.io.IOException;
import java.time.Duration;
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

/** The defaults of the component {@code connections}, with kube-proxy in mode iptables. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("kubernetes")
@Tag("connections")
@Tag("alone")
class IptablesConnectionsIT {
  private @Nullable KubeLab started;

  private KubeLab lab;

  @BeforeAll
  void install() throws IOException, InterruptedException {
    KubeNeeds.assumeNodes();
    SpeakerImage.assumeMade();
    KubeLabSetup setup = KubeLabSetup.find(Needs.home());
    var cluster = KubeClusterSetup.of(KubeLabSetup.NODES, setup.tools(), List.of(setup.image()));
    lab = KubeLab.start(setup, cluster.withIptables());
    started = lab;
    lab.installation().addComponent("connections");
    lab.install();
    lab.deployEcho();
    lab.assign();
    lab.cluster().favourPods();
    lab.awaitSteadyAnew();
    assertThat(Command.run(lab.cluster().network().node("n1").command(List.of("iptables-save"))))
        .contains(lab.balancedIp());
  }

  @AfterAll
  void close() {
    if (started != null) {
      started.close();
    }
  }

  @Test
  void connectionsSurviveADrainAndTheFailbackDespiteABadAnnotation() {
    lab.kubectl().run("annotate", "service", Workload.LOCAL, "starling.dev/connections-drain=5");
    String warnings = "--field-selector=type=Warning,reason=annotationIgnored";
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> lab.kubectl().run("get", "events", warnings).contains("service/echo"));

    new KeptConnections(lab).surviveADrainAndTheFailback();
  }

  @Test
  void aTerminatingPodKeepsItsConnections() {
    new KeptConnections(lab).stayWithATerminatingPod();
  }

  @Test
  void waitingClientsAreWokenAfterAPowerCut() {
    new KeptConnections(lab).areResetAfterAPowerCut();
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void allPodsOfABalancedServiceShareItsConnections() {
    new BalancedPods(lab).shareTheConnectionsAndKeepThemThroughPlannedWorkAndAPowerCut();
  }
}
