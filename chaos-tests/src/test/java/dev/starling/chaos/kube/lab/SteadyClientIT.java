package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("parallel")
class SteadyClientIT {
  private static final Plan PLAN = Plan.of(2);
  private static final int POD_PORT = 8080;
  private static final long PHASE_MILLIS = 20L * SteadyClient.INTERVAL_MILLIS;
  private static final Path KERNEL_PORTS = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

  /** Conntrack keeps each SYN without NAT, as on a node whose kube-proxy lacks the IP. */
  private static final String NO_SERVICE =
      """
      table ip proxy {
        chain services {
          type nat hook prerouting priority -100; tcp dport 1 redirect
        }
        chain silence {
          type filter hook output priority -300; tcp flags rst drop
        }
      }
      """;

  private static final String SERVICE =
      "add rule ip proxy services tcp dport %s redirect to :%s"
          .formatted(Echo.STREAM_PORT, POD_PORT);

  @Test
  void requestsBeforeTheServiceHasItsRuleFailNoLaterRequest() throws IOException {
    String prefix = "stl" + ProcessHandle.current().pid();
    try (Remains _ = Remains.of(Needs.namespaces(), prefix)) {
      Network network = Network.build(prefix, PLAN);
      Namespace node = network.node("n1");
      network
          .client()
          .ip("neigh replace %s lladdr %s dev eth0%n".formatted(PLAN.ipv4(), Plan.macOf("n1")));
      // With so few ports, the kernel would soon reuse those of the failed requests.
      network.client().call(() -> Files.writeString(KERNEL_PORTS, "40000 40063"));
      nft(node, NO_SERVICE);
      try (ServerSocket pod = node.call(() -> new ServerSocket(POD_PORT))) {
        Echo.serveStreams(pod);
        assertThat(requests(network)).isNotEmpty().allMatch(it -> it.failure() != null);

        nft(node, SERVICE);

        assertThat(requests(network)).isNotEmpty().allMatch(it -> it.failure() == null);
      }
    }
  }

  private static List<SteadyClient.Request> requests(Network network) {
    var client = new SteadyClient(network.client(), List.of(PLAN.ipv4()));
    try (client) {
      Patience.pause(PHASE_MILLIS);
    }
    return client.take();
  }

  private static void nft(Namespace node, String rules) {
    Command.run(node.command(List.of("nft", "-f", "-")), rules);
  }
}
