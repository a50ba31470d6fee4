package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.bgp.router.BgpPath;
import dev.starling.chaos.bgp.router.Client;
import dev.starling.chaos.bgp.router.Flows;
import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.bgp.router.RouterSetup;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Which routes three nodes announce to BIRD, and when. The sessions have a password. Another
 * program has port 179 on n1, and the router starts after the speakers.
 */
@Tag("bgp")
@Tag("long")
class RoutesIT extends BgpCase {
  private static final List<String> STRICT = List.of("198.51.100.101", "2001:db8::101");
  private static final List<String> LENIENT = List.of("198.51.100.102");
  private static final List<String> OWNED = List.of("198.51.100.103");
  private static final List<String> BOTH = List.of("10.77.0.128");
  private static final List<String> SHARED =
      Stream.of(BgpLab.IPS, STRICT, LENIENT, BOTH).flatMap(List::stream).toList();
  private static final String SETTINGS =
      """
      services:
        - name: web
          ips: [198.51.100.100, "2001:db8::100"]
          announce: [bgp]
          bgp: {communities: ["65001:7", "large:65001:1:2"]}
        - name: strict
          ips: [198.51.100.101, "2001:db8::101"]
          announce: [bgp]
          address: healthy
          checks: [{%1$s, interval: 100ms, onFailure: exclude}]
        - name: lenient
          ips: [198.51.100.102]
          announce: [bgp]
          address: healthy
          checks: [{%1$s, interval: 100ms}]
        - name: owned
          ips: [198.51.100.103]
          announce: [bgp]
          address: owner
          prefer: [n1, n2]
          bgp: {ownerOnly: true}
        - {name: both, ips: [10.77.0.128], announce: [l2, bgp], address: healthy, prefer: [n3]}
      bgp:
        localAs: 65001
        guardTimeout: 1s
        peers:
          - {address: 10.77.0.254, as: 65000, passwordFile: password}
          - {address: "fd77::1:254", as: 65000, passwordFile: password}
      """
          .formatted(StarlingSpeakers.CHECK);

  @BeforeAll
  void startLab() {
    build(3, Router::bird, Stream.concat(SHARED.stream(), OWNED.stream()).toList());
    BgpLab.IPS.forEach(lab::addAddress);
    ServerSocketChannel other =
        lab.network()
            .node("n1")
            .call(() -> ServerSocketChannel.open().bind(new InetSocketAddress(179)));
    lab.onClose(() -> close(other));
    start(SETTINGS);
    await("that n1 has tried to connect", () -> failedConnections() > 0);
    lab.router().configure(lab.sessions(each -> each.withPassword(StarlingSpeakers.PASSWORD)));
  }

  @BeforeEach
  void awaitAllRoutes() {
    speakers.awaitGroup(ALL);
    lab.awaitRoutes(SHARED, ALL);
    lab.awaitRoutes(OWNED, List.of("n1"));
  }

  @AfterEach
  void restore() {
    ALL.forEach(node -> speakers.setHealthy(node, true));
    speakers.configure(SETTINGS);
  }

  @Test
  void everyNodeServesTcpOnBothFamilies() {
    assertServed(BgpLab.IPS, ALL);
    assertServed(STRICT, ALL);
  }

  @Test
  void theRoutesCarryTheirServicesCommunities() {
    for (String ip : BgpLab.IPS) {
      assertThat(lab.router().paths(ip))
          .hasSize(3)
          .allSatisfy(
              path -> {
                assertThat(path.asPath()).isEqualTo("65001");
                assertThat(path.communities()).containsOnly("65001:7", "65001:1:2");
              });
    }
    assertThat(lab.router().paths(STRICT.getFirst())).flatMap(BgpPath::communities).isEmpty();
  }

  @Test
  void noDaemonListensOnATcpPort() {
    List<String> listeners = lab.network().node("n2").command(List.of("ss", "-Hltnp"));

    assertThat(Command.run(listeners)).contains(":7473").doesNotContain("bgpd", ":179 ");
  }

  @ParameterizedTest
  @EnumSource(names = {"CHECK", "DRAIN", "STOP", "KILL", "FREEZE", "BGPD"})
  void aNodeWithAManagedAddressLeavesWithoutLossAndReturns(BgpFault fault) {
    assertLossless(fault, STRICT);
    assertServed(STRICT, ALL);
  }

  @Test
  void demotedNodesAnnounceOnlyWhileNoNodeIsHealthy() {
    try (Flows flows = lab.client().flows(LENIENT.getFirst())) {
      flows.awaitServedBy(Set.copyOf(ALL), BgpLab.LIMIT);
      long first = speakers.setHealthy("n1", false);
      assertServed(LENIENT, OTHERS);
      assertThat(flows.since(first).lost()).isZero();

      OTHERS.forEach(node -> speakers.setHealthy(node, false));
      lab.awaitRoutes(STRICT, List.of());
      assertServed(LENIENT, ALL);
      assertThat(lab.router().table().nextHops(BgpLab.IPV4)).as("without checks").hasSize(3);

      long recovered = speakers.setHealthy("n2", true);
      assertServed(LENIENT, List.of("n2"));
      assertServed(STRICT, List.of("n2"));
      assertThat(flows.since(recovered).lost()).isZero();
    }
  }

  @Test
  void onlyTheOwnerAnnouncesAndItHandsOverWithoutLoss() {
    try (Flows flows = lab.client().flows(OWNED.getFirst())) {
      flows.awaitServedBy(Set.of("n1"), BgpLab.LIMIT);

      long drained = speakers.drain("n1", true);
      assertServed(OWNED, List.of("n2"));
      speakers.drain("n1", false);
      assertServed(OWNED, List.of("n1"));
      Patience.pause(500);

      assertThat(flows.since(drained).lost()).isZero();
      assertThat(lab.router().table().changes(OWNED.getFirst(), drained))
          .noneMatch(change -> change.nextHops().isEmpty());
    }
  }

  @Test
  void aNeighbourReachesTheOwnerWhileTheRouterUsesAllNodes() {
    assertServed(BOTH, ALL);
    assertServed(new Client(lab.network().client()), BOTH.getFirst(), List.of("n3"));
  }

  @Test
  void aReloadThatAddsAPeerAndChangesACommunityResetsNoSession() {
    List<Integer> before = timesEstablished();
    long reloaded = System.nanoTime();
    try (Router second = Router.bird(lab.network().client(), lab.folder().resolve("second"))) {
      List<String> hops = ALL.stream().map(Plan::ipv4Of).toList();
      second.configure(
          RouterSetup.of(Plan.CLIENT_IPV4, 65002)
              .with(hops.stream().map(hop -> Neighbor.of(hop, BgpLab.NODE_AS)).toList()));

      speakers.configure(
          SETTINGS.replace("65001:7", "65001:8") + "    - {address: 10.77.0.250, as: 65002}\n");

      second.table().await(BgpLab.IPV4, hops, BgpLab.LIMIT);
      BgpLab.IPS.forEach(ip -> awaitCommunity(ip, "65001:8"));
      speakers.configure(SETTINGS);
      second.table().await(SHARED, List.of(), BgpLab.LIMIT);
      BgpLab.IPS.forEach(ip -> awaitCommunity(ip, "65001:7"));
    }
    assertThat(timesEstablished()).isEqualTo(before).doesNotContain(0);
    assertThat(SHARED)
        .allSatisfy(ip -> assertThat(lab.router().table().changes(ip, reloaded)).isEmpty());
  }

  private void awaitCommunity(String ip, String community) {
    Set<String> wanted = Set.of(community, "65001:1:2");
    await(
        "the community " + community,
        () -> lab.router().paths(ip).stream().allMatch(path -> path.communities().equals(wanted)));
  }

  private List<Integer> timesEstablished() {
    return ALL.stream()
        .flatMap(node -> Stream.of(Plan.ipv4Of(node), Plan.ipv6Of(node)))
        .map(lab.router()::timesEstablished)
        .toList();
  }

  /** The router's kernel drops each SYN with a password that no listener expects. */
  private int failedConnections() {
    List<String> attempts = List.of("ss", "-Htn", "state", "syn-sent", "dport", "=", "179");
    return (int) Command.run(lab.network().node("n1").command(attempts)).lines().count();
  }

  private static void close(ServerSocketChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
