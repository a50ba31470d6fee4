package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The service probes of a pair of real speakers, against faults that a check over loopback misses.
 */
@Tag("connections")
@Tag("long")
class ServiceProbesIT extends ConnectionsCase {
  static final String OPEN = "delete table inet ports";
  private static final int PORT = 7_300;

  /** Longer than the probes need for a verdict. */
  private static final int VERDICT_MILLIS = 26_000;

  /** A stand-in for an eBPF proxy: it translates the port's packets before netfilter's IP hooks. */
  private String proxy() {
    return """
      table netdev proxy {
        chain in { type filter hook ingress device eth0 priority 0;
          ip daddr %1$s tcp dport %2$s ip daddr set 10.99.0.1; };
        chain out { type filter hook egress device eth0 priority 0;
          ip saddr 10.99.0.1 ip saddr set %1$s; };
      }
      """
        .formatted(lab.plan().ipv4(), PORT);
  }

  private final Map<String, ServerSocket> servers = new HashMap<>();
  private StrictDrain strict;

  static String closed(int port) {
    return """
        table inet ports { chain in { type filter hook input priority 0;
          iif != lo tcp dport %s tcp flags syn drop; }; }
        """
        .formatted(port);
  }

  @Override
  protected LabSetup setup() {
    return LabSetup.of(2, Needs.lab())
        .withObserver()
        .with(
            all ->
                all.withoutServices()
                    .withService(
                        "web", Plan.of(2).serviceIps(), "balance: {ports: [tcp/" + PORT + "]}"));
  }

  @BeforeAll
  void addTheControlSocket() throws IOException {
    nodes.forEach(node -> lab.network().node(node).ip("address flush dev lo scope global\n"));
    strict = new StrictDrain(lab, owner, Needs.home().resolve("bin/starling"));
  }

  @BeforeEach
  void allPass() throws IOException {
    for (String node : nodes) {
      listen(node, "::");
    }
    awaitShares(nodes);
  }

  @AfterAll
  void closeServers() throws IOException {
    for (ServerSocket each : servers.values()) {
      each.close();
    }
  }

  /** The test accepts the connections itself, so it sees each one. */
  private void listen(String node, String address) throws IOException {
    if (servers.containsKey(node)) {
      servers.get(node).close();
    }
    ServerSocket server =
        lab.network()
            .node(node)
            .call(() -> new ServerSocket(PORT, 32, InetAddress.ofLiteral(address)));
    server.setSoTimeout(20);
    servers.put(node, server);
  }

  private boolean acceptsAny(String node) {
    for (boolean any = false; ; any = true) {
      try {
        Objects.requireNonNull(servers.get(node)).accept().close();
      } catch (IOException _) {
        return any;
      }
    }
  }

  private void connect(Namespace from, String ip, int count) {
    from.call(
        () -> {
          for (int i = 0; i < count; i++) {
            try (var socket = new Socket()) {
              socket.connect(new InetSocketAddress(InetAddress.ofLiteral(ip), PORT), 500);
            }
          }
          return count;
        });
  }

  /** Waits until all new connections succeed, and reach exactly these nodes. */
  private void awaitShares(List<String> expected) {
    for (String ip : lab.plan().serviceIps()) {
      Awaitility.await()
          .atMost(LIMIT.multipliedBy(2))
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                nodes.forEach(this::acceptsAny);
                connect(lab.network().client(), ip, 20);
                assertThat(nodes.stream().filter(this::acceptsAny)).isEqualTo(expected);
              });
    }
  }

  private void nft(String node, String rules) {
    Command.run(lab.network().node(node).command(List.of("nft", rules)));
  }

  @Test
  void theApplicationSeesNoProbeAndABusyOneKeepsItsIps() {
    connect(lab.network().node(owner), "127.0.0.1", 33);
    Patience.pause(VERDICT_MILLIS);
    assertThat(problem(owner, "service_probe_failed")).isEmpty();
    awaitServedBy(owner);
    assertThat(acceptsAny(heir)).isFalse();
    assertThat(Ledger.page(lab, heir, "/status"))
        .containsIgnoringWhitespaces("\"ports\":2,\"passed\":2");
    assertThat(Ledger.page(lab, owner, "/status"))
        .containsIgnoringWhitespaces("\"ports\":2,\"passed\":0");
  }

  @Test
  void anOwnerThatRefusesOnlyItsPeerKeepsItsIps() {
    nft(owner, closed(PORT).replace("iif != lo", "ip saddr " + Plan.ipv4Of(heir)));
    try {
      Awaitility.await()
          .atMost(LIMIT)
          .until(() -> Ledger.page(lab, owner, "/status").contains("no client is seen to fail"));
      awaitShares(nodes);
      assertThat(problem(owner, "service_probe_failed")).isEmpty();
      awaitServedBy(owner);
    } finally {
      nft(owner, OPEN);
    }
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> !Ledger.page(lab, owner, "/status").contains("refuses the probes"));
  }

  @Test
  void aServerOnAnotherAddressLosesItsShareUntilItListensOnAll() throws IOException {
    listen(heir, Plan.ipv4Of(heir));
    awaitShares(List.of(owner));
    awaitProblem(heir, "service_probe_failed");
    assertThat(Ledger.page(lab, heir, "/status")).contains("listen on all addresses");
    allPass();
  }

  @Test
  void aDrainRefusesAStandbyWhoseFirewallHasJustClosed() {
    nft(heir, closed(PORT));
    try (Command drain = strict.begin()) {
      assertThat(drain.finish()).contains("without a node that can serve", "exit 3");
      awaitShares(List.of(owner));
    } finally {
      nft(heir, OPEN);
    }
  }

  @Test
  void aProxyBeforeNetfilterEndsTheSharesAndThePromiseOfADrain() {
    lab.network().node(owner).ip("address add 10.99.0.1/32 dev lo\n");
    nft(owner, proxy());
    try {
      awaitShares(List.of(owner));
      awaitProblem(owner, "connections_ebpf");
      assertThat(Ledger.page(lab, owner, "/status")).contains(owner + " serves alone");
      try (Command drain = strict.begin()) {
        assertThat(drain.finish()).contains("Refused", "before netfilter", "exit 3");
      }
    } finally {
      nft(owner, "delete table netdev proxy");
    }
    awaitShares(nodes);
  }
}
