package dev.starling.chaos.kube;

import static dev.starling.chaos.kube.ControlNodes.INGRESS_IP;
import static dev.starling.chaos.kube.ControlNodes.IP;
import static dev.starling.chaos.kube.ControlNodes.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.bgp.router.RouterSetup;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The static Pod with FRR's container under real kubelets, and BIRD as the router. */
@Tag("long")
@Tag("control-plane")
@Tag("bgp")
@Tag("alone")
class StaticPodBgpIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int API_PORT = 6443;
  private static final String N1 = Plan.ipv4Of("n1");
  private static final String N2 = Plan.ipv4Of("n2");

  private @Nullable ControlNodes started;

  @AfterEach
  void close() {
    if (started != null) {
      started.close();
    }
  }

  @Test
  void theRouteExistsBeforeAnyApiServerAndThenFollowsTheReadyOnes()
      throws IOException, InterruptedException {
    var setup = ControlPlaneSetup.of(KubeNeeds.assumeNodes());
    var _ = Needs.routers();
    List<String> options =
        List.of("--bgp-as=65001", "--bgp-peer-as=65000", "--bgp-peer=" + Plan.CLIENT_IPV4);
    ControlNodes lab = ControlNodes.prepare(setup, options, List.of(SpeakerImage.assumeFrrMade()));
    started = lab;
    try (Router router = Router.bird(lab.client(), lab.plane().newFolder("router"))) {
      router.configure(
          RouterSetup.of(Plan.CLIENT_IPV4, 65000)
              .with(NODES.stream().map(node -> Neighbor.of(Plan.ipv4Of(node), 65001)).toList()));
      lab.boot("n1");
      router.table().await(IP, List.of(N1), LIMIT);
      router.table().await(INGRESS_IP, List.of(N1), LIMIT);

      lab.plane().etcd().start();
      lab.apiServer("n1").start();
      lab.await("n1 serves the address", () -> connects(lab));
      lab.boot("n2");
      lab.apiServer("n2").start();
      router.table().await(IP, List.of(N1, N2), LIMIT);

      lab.apiServer("n1").kill();
      router.table().await(IP, List.of(N2), LIMIT);
      assertThat(connects(lab)).isTrue();
    }
  }

  private static boolean connects(ControlNodes lab) {
    return lab.client()
        .call(
            () -> {
              try (var socket = new Socket()) {
                socket.connect(new InetSocketAddress(IP, API_PORT), 2_000);
                return true;
              } catch (IOException e) {
                return false;
              }
            });
  }
}
