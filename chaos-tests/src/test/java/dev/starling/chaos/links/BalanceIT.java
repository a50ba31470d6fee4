package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.SharedLab;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.links.NamedServers.Served;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What clients see of {@code balance} on hosts with real speakers. */
@SharedLab("three-hosts")
@Tag("connections")
@Tag("alone")
@Tag("long")
class BalanceIT extends ConnectionsCase {
  /** The lab's own probes use other ports, and so still find the owner. */
  private static final String WEB = "balance: {ports: [80, " + NamedServers.PORT + "]}";

  private final NamedServers servers = new NamedServers();

  @Override
  protected LabSetup setup() {
    return LabSetup.of(NODES, Needs.lab())
        .withObserver()
        .with(
            all ->
                all.withoutServices()
                    .withService("web", Plan.of(NODES).serviceIps(), WEB)
                    .with("restartGrace", "15s"));
  }

  @BeforeAll
  void removeTheManualSetUp() {
    for (String node : nodes) {
      Namespace host = lab.network().node(node);
      host.ip("address flush dev lo scope global\n");
      servers.start(node, host, NamedServers.PORT, List.of());
    }
    // The speakers have restored the addresses once they report no permanent one.
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> nodes.stream().allMatch(node -> problem(node, "address_permanent").isEmpty()));
  }

  @BeforeEach
  void allServe() {
    awaitServers(nodes);
  }

  @AfterAll
  void stopNamedServers() throws IOException {
    servers.close();
  }

  private List<Served> connect(int count) {
    return servers.connect(
        lab.network().client(), lab.plan().serviceIps(), NamedServers.PORT, count);
  }

  private void awaitServers(List<String> expected) {
    Awaitility.await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> {
              for (String ip : lab.plan().serviceIps()) {
                List<Served> some =
                    servers.connect(lab.network().client(), List.of(ip), NamedServers.PORT, 30);
                NamedServers.close(some);
                assertThat(NamedServers.count(some)).containsOnlyKeys(expected);
              }
            });
  }

  private static void assertAlive(List<Served> connections) {
    assertThat(NamedServers.count(connections.stream().filter(it -> !it.echoes(1)).toList()))
        .as("broken")
        .isEmpty();
  }

  @Test
  void connectionsAndDownloadsSurviveDrainsAStopAndARestartOfEverySpeaker()
      throws ExecutionException, IOException, InterruptedException, TimeoutException {
    Nginx nginx = new Nginx(lab);
    List<Served> open = new ArrayList<>(connect(150));
    assertThat(NamedServers.count(open).values()).allMatch(count -> count > 20);
    String third = others(owner, heir).getFirst();
    try (var ipv4 = nginx.download(lab.plan().ipv4());
        var ipv6 = nginx.download(lab.plan().ipv6())) {
      drain(owner, true);
      awaitServers(others(owner));
      open.addAll(connect(60));
      assertAlive(open);

      stop(third);
      open.addAll(connect(20));
      drain(owner, false);
      awaitServers(others(third));
      open.addAll(connect(60));
      assertAlive(open);
      startIfEnded(third);
      awaitServers(nodes);

      nodes.forEach(this::kill);
      assertAlive(open);
      nodes.forEach(this::startIfEnded);
      Patience.await(
          "the new speakers",
          LIMIT,
          () -> {
            assertAlive(open);
            return nodes.stream().allMatch(node -> speaker(node).hasWarmedUp());
          },
          () -> Steadiness.describe(lab));
      Steadiness.await(lab);
      assertAlive(open);
      ipv4.assertCompletes();
      ipv6.assertCompletes();
    }
    NamedServers.close(open);
  }

  @Test
  void aPowerCutOfTheOwnerBreaksOnlyItsOwnConnections() throws IOException {
    List<Served> open = connect(150);
    List<Served> others = open.stream().filter(it -> !it.node().equals(owner)).toList();

    long cut = lab.network().onSwitch(Network.cut(owner));
    kill(owner);
    assertAlive(others);
    System.out.println(
        "figures: "
            + others.size()
            + " connections have answered after "
            + Millis.between(cut, System.nanoTime())
            + " ms");
    awaitServers(others(owner));
    NamedServers.close(open);
  }

  @Test
  void anOwnerThatReturnsLeavesTheConnectionsOfTheOtherNodesAlone() throws IOException {
    cutPower(owner);
    Steadiness.await(lab, Steadiness.Expected.of(others(owner)));
    awaitServers(others(owner));
    List<Served> open = connect(60);

    lab.network().heal();
    startIfEnded(owner);
    awaitServers(nodes);

    assertAlive(open);
    NamedServers.close(open);
  }

  /** As on overloaded hosts, each speaker runs for 20 ms at a time, with up to 0.6 s in between. */
  @Test
  void connectionsSurviveStarvedSpeakers() throws IOException {
    List<Served> open = connect(60);

    for (int pauseMillis : new int[] {100, 600, 300, 500, 50, 600, 400, 200, 600, 600}) {
      nodes.forEach(node -> speaker(node).signal(Posix.SIGSTOP));
      Patience.pause(pauseMillis);
      nodes.forEach(node -> speaker(node).signal(Posix.SIGCONT));
      Patience.pause(20);
    }
    assertAlive(open);
    Steadiness.await(lab);

    assertAlive(open);
    NamedServers.close(open);
  }

  @Test
  void connectionsSurviveANewWeightAndTheEndOfBalancing() throws IOException {
    List<Served> open = connect(60);
    try {
      reloadWith(WEB.replace("]}", "], weights: {" + heir + ": 0}}"));
      awaitServers(others(heir));
      assertAlive(open);

      reloadWith("address: owner");
      awaitServers(List.of(owner));
      assertAlive(open);
    } finally {
      NamedServers.close(open);
      reloadWith(WEB);
    }
  }

  private void reloadWith(String web) {
    for (String node : nodes) {
      SpeakerSettings others = lab.files().settings(node).withoutServices();
      lab.files().configure(node, others.withService("web", lab.plan().serviceIps(), web));
      speaker(node).signal(Posix.SIGHUP);
    }
  }

  @Test
  void aNodeWhoseFirewallLacksThePortLosesItsShareAndKeepsItsConnections() throws IOException {
    List<Served> open = connect(30);
    Namespace host = lab.network().node(heir);
    Command.run(host.command(List.of("nft", ServiceProbesIT.closed(NamedServers.PORT))));
    try {
      assertThat(awaitProblem(heir, "service_probe_failed")).contains(":" + NamedServers.PORT);
      awaitServers(others(heir));
      assertAlive(open);
    } finally {
      Command.run(host.command(List.of("nft", ServiceProbesIT.OPEN)));
    }
    awaitServers(nodes);
    NamedServers.close(open);
  }

  @Test
  void aNodeWhosePolicyAdmitsOnlyTheNodesLosesItsShare() {
    Namespace host = lab.network().node(heir);
    addPolicy(host, "input", "saddr", "tcp dport " + NamedServers.PORT + " reject with tcp reset");
    try {
      // A refused connection ends the attempt.
      Awaitility.await()
          .atMost(LIMIT)
          .pollInterval(Duration.ofMillis(20))
          .ignoreExceptions()
          .untilAsserted(() -> NamedServers.close(connect(60)));
      assertThat(awaitProblem(owner, "balance_clients_fail"))
          .contains(heir + " gets no flows", "port " + NamedServers.PORT);
      awaitServers(others(heir));
    } finally {
      Command.run(host.command(List.of("nft", "delete table inet admission")));
    }
    drain(heir, true);
    awaitServers(others(heir));
    drain(heir, false);
    awaitServers(nodes);
  }

  @Test
  void anOwnerWhoseEgressPolicyAdmitsOnlyTheNodesServesAlone() {
    Namespace host = lab.network().node(owner);
    addPolicy(host, "output", "daddr", "meta l4proto tcp ct state untracked drop");
    try {
      assertThat(awaitProblem(owner, "connections_ebpf")).contains("host policy");
      awaitServers(List.of(owner));
    } finally {
      Command.run(host.command(List.of("nft", "delete table inet admission")));
    }
    awaitServers(nodes);
  }

  /** Accepts the packets with a node's address in a {@code field}, before the {@code last} rule. */
  private void addPolicy(Namespace host, String hook, String field, String last) {
    var rules = new StringBuilder("type filter hook " + hook + " priority 0; ");
    for (String node : nodes) {
      rules.append("ip %s %s accept; ".formatted(field, Plan.ipv4Of(node)));
      rules.append("ip6 %s %s accept; ".formatted(field, Plan.ipv6Of(node)));
    }
    String table = "table inet admission { chain hosts { " + rules + last + "; }; }";
    Command.run(host.command(List.of("nft", table)));
  }

  @Test
  void aNodeThatForwardedPacketsDoNotReachLosesItsShare() {
    String filtered = others(owner).getFirst();
    Namespace host = lab.network().node(filtered);
    Command.run(host.command(List.of("nft", StrictDrain.OUTPUT_FILTER)));
    try {
      awaitProblem(owner, "connections_path_failed");
      awaitServers(others(filtered));
    } finally {
      Command.run(host.command(List.of("nft", "delete table inet egress")));
    }
  }
}
