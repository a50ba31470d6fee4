package dev.starling.chaos.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("connections")
@Tag("light")
class StreamClientIT {
  private static final Plan PLAN = Plan.of(2);

  @ParameterizedTest
  @CsvSource({"n1, 0", "n2, 10", "n3, 10"})
  void connectionsBreakOnlyIfTheIpMovesOrFallsSilent(String laterOwner, int broken) {
    String prefix = "stl" + ProcessHandle.current().pid();
    try (Remains _ = Remains.of(Needs.namespaces(), prefix)) {
      Network network = Network.build(prefix, PLAN);
      sendTo(network, "n1");
      try (StreamClient open =
              StreamClient.oneWay(
                  network.client(), List.of(network.node("n1")), PLAN.ipv4(), 10, 5);
          var _ = TcpServer.echoing(network.node("n1"), "n1", 80);
          var echoed = StreamClient.echoed(network.client(), List.of(PLAN.ipv4()), 80, 10)) {
        sendTo(network, laterOwner);

        assertThat(open.broken()).isEqualTo(broken);
        assertThat(echoed.broken()).isEqualTo(broken);
        assertThat(echoed.fates()).extracting(StreamClient.Fate::node).containsOnly("n1");
      }
    }
  }

  private static void sendTo(Network network, String node) {
    network
        .client()
        .ip("neigh replace %s lladdr %s dev eth0%n".formatted(PLAN.ipv4(), Plan.macOf(node)));
  }
}
