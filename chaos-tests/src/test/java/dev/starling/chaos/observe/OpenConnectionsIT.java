package dev.starling.chaos.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("parallel")
class OpenConnectionsIT {
  private static final Plan PLAN = Plan.of(2);

  @ParameterizedTest
  @CsvSource({"n1, 0", "n2, 10"})
  void connectionsBreakOnlyIfTheIpMoves(String laterOwner, int broken) {
    String prefix = "stl" + ProcessHandle.current().pid();
    try (Remains _ = Remains.of(Needs.namespaces(), prefix)) {
      Network network = Network.build(prefix, PLAN);
      sendTo(network, "n1");
      try (OpenConnections open =
          new OpenConnections(network.client(), network.node("n1"), PLAN.ipv4(), 10)) {
        sendTo(network, laterOwner);

        assertThat(open.broken()).isEqualTo(broken);
      }
    }
  }

  private static void sendTo(Network network, String node) {
    network
        .client()
        .ip("neigh replace %s lladdr %s dev eth0%n".formatted(PLAN.ipv4(), Plan.macOf(node)));
  }
}
