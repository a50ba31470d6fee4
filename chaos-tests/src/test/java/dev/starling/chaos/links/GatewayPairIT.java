package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerSettings;
import dev.starling.chaos.observe.EchoServer;
import dev.starling.chaos.observe.TcpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two masquerading gateways with one outer address, set up as docs/guides/gateways.md says. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("links")
@Tag("long")
class GatewayPairIT {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final Plan PLAN = Plan.of(2);
  private static final String INNER = "10.77.1.1";
  private static final String OUTER = "10.78.1.1";
  private static final String OUTER6 = "fd78::1";
  private static final String REMOTE = "203.0.113.1";

  /** The second service stays on lo, so only the speakers advertise it. */
  private static final String SERVICES =
      """
      - name: gateway
        ips:
        - 10.77.1.1/16
        - fe80::1/64
        - {ip: 10.78.1.1/16, interfaces: [eth1]}
        - {ip: "fd78::1/64", interfaces: [eth1]}
        together: true
        address: link
      - {name: router, ips: ["%s"]}
      """
          .formatted(PLAN.ipv6());

  private final List<TcpServer> servers = new ArrayList<>();
  private Lab lab;
  private Namespace provider;

  @BeforeAll
  void build() {
    lab =
        new Lab(
            LabSetup.of(2, Needs.lab())
                .withNetworkBehind()
                .with(
                    all ->
                        new SpeakerSettings(SERVICES, all.addressOf(), all.others())
                            .with("prefer", "[n1, n2]")));
    // The provider has no route to the inner network, so it serves only masqueraded requests.
    provider = lab.network().attachBehind("provider", 200);
    provider.ip("address add " + REMOTE + "/32 dev lo\naddress add fd78::200/64 dev eth0 nodad\n");
    servers.add(TcpServer.naming(provider, "provider"));
    lab.network().client().ip("route add " + REMOTE + " via " + INNER + "\n");
    for (String node : PLAN.nodes()) {
      servers.add(TcpServer.naming(lab.network().node(node), node));
      shell(
          node,
          """
          ip -4 address flush dev eth1
          ip address add 169.254.0.1/32 scope link dev eth1
          ip route add default via 10.78.0.200 dev eth1 onlink
          echo 1 >/proc/sys/net/ipv4/ip_forward
          echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
          nft 'add table ip nat; add chain ip nat out { type nat hook postrouting priority 100; }'
          nft add rule ip nat out oifname eth1 masquerade
          """);
    }
    lab.startSpeakers();
    lab.awaitJoined();
  }

  @AfterAll
  void close() throws IOException {
    servers.forEach(TcpServer::close);
    if (lab != null) {
      lab.close();
    }
  }

  @BeforeEach
  void awaitSteady() {
    for (String node : PLAN.nodes()) {
      await(
          node + " has a healthy peer and no problem",
          () ->
              lab.status(node)
                      .filter(it -> it.isServing() && it.ownerOf(INNER).equals("n1"))
                      .isPresent()
                  && Ledger.page(lab, node, "/status").contains("\"problems\":[]"));
    }
    awaitGateway("n1");
  }

  /** The inner card also carries the heartbeats. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGatewayThatLosesOneCardYieldsEveryIp(boolean inner) {
    failPort(inner, "down", "up");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void soDoesOneWhosePortKeepsItsCarrier(boolean inner) {
    failPort(inner, "nomaster", inner ? "master br0" : "master back0");
  }

  /** That witness proves only the outer card. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void soDoesOneWhoseProviderIsAWitnessToo(boolean inner) {
    nameWitnesses("[10.77.0.250, 10.78.0.200]");
    try {
      failPort(inner, "nomaster", inner ? "master br0" : "master back0");
    } finally {
      nameWitnesses("[10.77.0.250]");
    }
  }

  private void nameWitnesses(String list) {
    PLAN.nodes().forEach(node -> configure(node, settings -> settings.with("witness", list)));
    awaitSteady();
  }

  /** The neighbour stands for a guest of the gateway, which answers behind the dead port. */
  @Test
  void soDoesOneThatStillHearsANeighbourOnItsDeadSide() {
    lab.network().onSwitch("address add 10.77.0.77/16 dev n1\n");
    try {
      // Its request makes it known to the gateway. The bridge takes the reply.
      var _ = get(lab.network().node("switch"), INNER);
      lab.network().onSwitch("link set n1 nomaster\n");
      await("n1 hears it", () -> Ledger.page(lab, "n1", "/status").contains("witness_replaced"));
      awaitGateway("n2");
      assertThat(Patience.within(Duration.ofSeconds(4), () -> !leases("n1").isEmpty())).isFalse();
    } finally {
      lab.network().onSwitch("address del 10.77.0.77/16 dev n1\nlink set n1 master br0\n");
    }
    awaitSteady();
  }

  @Test
  void aLoneGatewayResumesOnTheWordOfANeighbour() {
    lab.network().onSwitch("address add 10.77.0.77/16 dev n1\n");
    try {
      var _ = get(lab.network().node("switch"), INNER);
      lab.network().onSwitch("link set n2 down\nlink set " + Network.backPort("n2") + " down\n");
      lab.network().onSwitch("link set n1 nomaster\n");
      await("n1 lets a peer go first", () -> leases("n1").isEmpty());
      await("n1 resumes", () -> leases("n1").size() == 4);
      awaitServed(provider, OUTER, "n1");
    } finally {
      lab.network().onSwitch("address del 10.77.0.77/16 dev n1\nlink set n1 master br0\n");
      lab.network().onSwitch("link set n2 up\nlink set " + Network.backPort("n2") + " up\n");
    }
    awaitSteady();
  }

  private void failPort(boolean inner, String fault, String repair) {
    String port = inner ? "n1" : Network.backPort("n1");
    lab.network().onSwitch("link set " + port + " " + fault + "\n");
    try {
      awaitGateway("n2");
    } finally {
      lab.network().onSwitch("link set " + port + " " + repair + "\n");
    }
    awaitSteady();
  }

  @Test
  void anIpIsAnsweredOnlyOnItsOwnCard() {
    provider.ip("route add " + INNER + " dev eth0\n");
    assertThat(get(provider, INNER)).isEmpty();
    assertThat(shell("provider", "ip neighbour show " + INNER)).doesNotContain("lladdr");
  }

  @Test
  void repliesAndAnnouncementsKeepTheRouterFlag() {
    shell("client", "ip -6 neighbour flush dev eth0");
    awaitRouter("n1");
    configure("n1", settings -> settings.withDrain(true));
    try {
      awaitRouter("n2");
      awaitGateway("n2");
    } finally {
      configure("n1", settings -> settings.withDrain(false));
    }
  }

  @Test
  void theKernelOfAKilledSpeakerForwardsUntilThePeerTakesOver() {
    end(Posix.SIGKILL);
    try {
      assertThat(get(lab.network().client(), REMOTE)).isEqualTo("provider");
      awaitGateway("n2");
    } finally {
      lab.speaker("n1").startAgain();
    }
  }

  @Test
  void theLossOfTheStandbyLeavesTheAddressesInPlace() {
    lab.network().onSwitch("link set n2 down\n");
    try {
      assertThat(Patience.within(Duration.ofSeconds(3), () -> leases("n1").size() < 4)).isFalse();
      awaitGateway("n1");
    } finally {
      lab.network().onSwitch("link set n2 up\n");
    }
    awaitSteady();
  }

  @Test
  void aStallAndARestartWithinTheirGracesMoveNothing() {
    PLAN.nodes().forEach(node -> configure(node, settings -> settings.with("restartGrace", "60s")));
    try {
      observeOwner();
      lab.speaker("n1").signal(Posix.SIGSTOP);
      try {
        observeOwner();
      } finally {
        lab.speaker("n1").signal(Posix.SIGCONT);
      }
      observeOwner();
      end(Posix.SIGKILL);
      try {
        observeOwner();
      } finally {
        lab.speaker("n1").startAgain();
      }
      awaitSteady();
    } finally {
      PLAN.nodes().forEach(node -> configure(node, settings -> settings.without("restartGrace")));
    }
  }

  private void observeOwner() {
    Patience.pause(1_000);
    shell("client", "ip neighbour flush dev eth0");
    assertThat(leases("n2")).isEmpty();
    assertThat(get(lab.network().client(), REMOTE)).isEqualTo("provider");
    awaitRouter("n1");
  }

  private void end(int signal) {
    lab.speaker("n1").end(signal);
    lab.speaker("n1").awaitEnd(LIMIT);
  }

  private void configure(String node, UnaryOperator<SpeakerSettings> change) {
    lab.files().configure(node, change.apply(lab.files().settings(node)));
    lab.speaker(node).signal(Posix.SIGHUP);
  }

  private void awaitRouter(String node) {
    awaitServed(lab.network().client(), PLAN.ipv6(), node);
    assertThat(shell("client", "ip neighbour show " + PLAN.ipv6()))
        .contains(Plan.macOf(node) + " router");
  }

  private void awaitGateway(String node) {
    Namespace client = lab.network().client();
    // The JDK looks the name of a scope up in the wrong namespace.
    String linkLocal = "fe80::1%" + shell("client", "ip link show eth0").split(":", 2)[0];
    await(
        node + " alone has the addresses",
        () -> leases(node).size() == 4 && leases(node.equals("n1") ? "n2" : "n1").isEmpty());
    awaitServed(client, INNER, node);
    awaitServed(client, linkLocal, node);
    awaitServed(provider, OUTER, node);
    awaitServed(provider, OUTER6, node);
    awaitServed(client, REMOTE, "provider");
  }

  private void awaitServed(Namespace from, String ip, String server) {
    await(server + " serves " + ip, () -> get(from, ip).equals(server));
  }

  private void await(String what, BooleanSupplier reached) {
    Patience.await(
        what,
        LIMIT,
        reached,
        () ->
            PLAN.nodes().stream()
                .map(node -> leases(node) + "\n" + lab.speaker(node).log().lastLines())
                .collect(Collectors.joining("\n")));
  }

  private List<String> leases(String node) {
    return shell(node, "ip -oneline address")
        .lines()
        .filter(line -> line.contains("dynamic"))
        .toList();
  }

  /** Returns who serves a TCP request; empty if nobody does. */
  private static String get(Namespace from, String ip) {
    return from.call(
        () -> {
          try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(ip, EchoServer.PORT), 900);
            socket.setSoTimeout(900);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
          } catch (IOException _) {
            return "";
          }
        });
  }

  private String shell(String machine, String script) {
    return Command.run(lab.network().node(machine).command(List.of("sh", "-ec", script)));
  }
}
