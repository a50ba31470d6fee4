package dev.starling.chaos.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.kube.lab.Echo;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("connections")
@Tag("light")
class RequestClientIT {
  private static final Plan PLAN = Plan.of(2);
  private static final int POD_PORT = 8080;
  private static final long PHASE_MILLIS = 20L * RequestClient.SLOW.intervalMillis();
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Path OWN_NAMESPACE = Path.of("/proc/thread-self/ns/net");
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
  void requestsBeforeTheServiceHasItsRuleFailNoLaterRequest() {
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
      try (var _ = TcpServer.echoing(node, "n1", POD_PORT)) {
        assertThat(requests(network)).isNotEmpty().allMatch(it -> it.failure() != null);

        nft(node, SERVICE);

        assertThat(requests(network)).isNotEmpty().allMatch(it -> it.failure() == null);
      }
    }
  }

  @Test
  void aClosedClientLeavesNoThreadInItsNamespace() {
    String prefix = "stl" + ProcessHandle.current().pid();
    try (Remains _ = Remains.of(Needs.namespaces(), prefix)) {
      Network network = Network.build(prefix, PLAN);
      String inside = network.client().call(() -> Files.readSymbolicLink(OWN_NAMESPACE)).toString();
      String list = "readlink /proc/" + ProcessHandle.current().pid() + "/task/*/ns/net || true";
      Supplier<String> used = () -> Command.run(List.of("sh", "-c", list));
      try (var client = new RequestClient(network.client(), PLAN.ipv4())) {
        Patience.await("a request", LIMIT, () -> !client.take().isEmpty(), () -> "none");
        assertThat(used.get()).contains(inside);
      }

      Patience.await("no thread in " + inside, LIMIT, () -> !used.get().contains(inside), used);
    }
  }

  private static List<RequestClient.Request> requests(Network network) {
    var client =
        new RequestClient(
            network.client(), List.of(PLAN.ipv4()), Echo.STREAM_PORT, RequestClient.SLOW);
    try (client) {
      Patience.pause(PHASE_MILLIS);
    }
    return client.take();
  }

  private static void nft(Namespace node, String rules) {
    Command.run(node.command(List.of("nft", "-f", "-")), rules);
  }
}
