package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.bgp.router.Client;
import dev.starling.chaos.bgp.router.Flows;
import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.bgp.router.RouterSetup;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Other networks and sessions than three nodes with eBGP on one switch. */
@Tag("bgp")
@Tag("long")
class TopologyIT extends BgpCase {
  private static final List<String> IPV4 = List.of(BgpLab.IPV4);
  private static final List<String> ONE = List.of("n1");
  private static final String N2 = "10.80.0.2";

  @Test
  void nodesOnTwoSegmentsPeerWithTheirOwnRoutersFromOneFile() {
    build(2, Router::bird, IPV4);
    Router second = routeN2ThroughSecondRouter();
    lab.router().configure(lab.sessions(each -> each));
    second.configure(RouterSetup.of("10.80.0.1", 65010).with(List.of(Neighbor.of(N2, 65002))));
    speakers = new StarlingSpeakers(lab, node -> node.equals("n2") ? N2 : Plan.ipv4Of(node));
    speakers.configure(
        """
        bgp:
          localAs: 65001
          peers:
            - {address: 10.77.0.254, as: 65000, nodes: [n1]}
            - {address: 10.80.0.1, as: 65010, localAs: 65002, nodes: [n2]}
        services:
          - {name: web, ips: [198.51.100.100], announce: [bgp], address: healthy, checks: [{%s}]}
        """
            .formatted(StarlingSpeakers.CHECK));
    speakers.startAll();

    speakers.awaitGroup(lab.nodes());
    assertThat(speakers.files().configuration("n1"))
        .hasSameBinaryContentAs(speakers.files().configuration("n2"));
    assertServed(IPV4, ONE);
    second.table().await(BgpLab.IPV4, List.of(N2), BgpLab.LIMIT);
    assertThat(second.paths(BgpLab.IPV4).getFirst().asPath()).isEqualTo("65002");
    assertServed(new Client(second.namespace()), BgpLab.IPV4, List.of("n2"));

    // A demoted node withdraws only if it hears of a healthy one, here across a router.
    speakers.setHealthy("n2", false);
    second.table().await(BgpLab.IPV4, List.of(), BgpLab.LIMIT);
    assertServed(IPV4, ONE);
  }

  @Test
  void aGracefulRestartKeepsTheRouteOfAKilledBgpdButNotOfAKilledSpeaker() {
    startOneNode(
        Neighbor.of("10.77.0.1", 65001).with(Neighbor.Option.GRACEFUL_RESTART),
        "{address: 10.77.0.254, as: 65000, gracefulRestart: true}",
        "{}");
    try (Flows flows = lab.client().flows(BgpLab.IPV4)) {
      flows.awaitServedBy(Set.of("n1"), BgpLab.LIMIT);

      long killed = lab.kill("n1", "bgpd");

      await("a new session", () -> lab.router().timesEstablished("10.77.0.1") == 2);
      Patience.pause(2_000);
      assertThat(lab.router().table().changes(BgpLab.IPV4, killed)).isEmpty();
      assertThat(flows.since(killed).lost()).isZero();
    }
    assertThat(run(BgpFault.KILL, IPV4).getFirst().removedMillis()).isLessThan(PROMPT_MILLIS);
  }

  @Test
  void aStopWaitsForARestartedBgpdToEndAGracefulRestart() {
    startOneNode(
        Neighbor.of("10.77.0.1", 65001).with(Neighbor.Option.GRACEFUL_RESTART),
        "{address: 10.77.0.254, as: 65000, gracefulRestart: true}",
        "{}");
    lab.awaitRoutes(IPV4, List.of("n1"));
    // The speaker polls the session's state.
    Patience.pause(1_200);

    lab.kill("n1", "bgpd");
    speakers.signal("n1", Posix.SIGTERM);

    lab.awaitRoutes(IPV4, List.of());
  }

  @Test
  void anInternalPeerGetsAnAggregateWithItsLocalPreference() {
    startOneNode(
        Neighbor.of("10.77.0.1", 65000),
        "{address: 10.77.0.254, as: internal, localAs: 65000}",
        "{localPref: 300, aggregationLength: 24}");

    lab.awaitRoutes(List.of("198.51.100.0/24"), ONE);
    assertThat(lab.router().table().prefixes()).containsOnly("198.51.100.0/24");
    assertThat(lab.router().paths("198.51.100.0/24").getFirst().localPref()).isEqualTo(300);
    assertServed(lab.client(), BgpLab.IPV4, ONE);
  }

  @Test
  void oneSessionCarriesBothFamilies() {
    startOneNode(
        Neighbor.of("10.77.0.1", 65001).with(Neighbor.Option.DUAL_STACK),
        "{address: 10.77.0.254, as: 65000, dualStack: true}",
        "{}");

    assertServed(BgpLab.IPS, ONE);
  }

  private void startOneNode(Neighbor neighbor, String peer, String options) {
    boolean dual = neighbor.options().contains(Neighbor.Option.DUAL_STACK);
    build(1, Router::bird, BgpLab.IPS);
    lab.router().configure(RouterSetup.of("10.77.0.254", 65000).with(List.of(neighbor)));
    start(
        """
        bgp: {localAs: 65001, peers: [%s]}
        services:
          - name: web
            ips: [198.51.100.100%s]
            announce: [bgp]
            address: healthy
            bgp: %s
        """
            .formatted(peer, dual ? ", \"2001:db8::100\"" : "", options));
  }

  /** Takes n2 off the switch, and cables it to a router that is on the switch. */
  private Router routeN2ThroughSecondRouter() {
    Namespace gateway = lab.network().client();
    Namespace node = lab.network().node("n2");
    Router second = Router.bird(gateway, lab.folder().resolve("second"));
    lab.onClose(second::close);
    lab.network().onSwitch("link del n2\n");
    gateway.ip(
        """
        link add rack2 type veth peer name eth0 netns %s
        addr add 10.80.0.1/24 dev rack2
        link set rack2 up
        """
            .formatted(node.name()));
    node.ip("addr add " + N2 + "/24 dev eth0\nlink set eth0 up\nroute add default via 10.80.0.1\n");
    lab.network().node("n1").ip("route add 10.80.0.0/24 via " + Plan.CLIENT_IPV4 + "\n");
    return second;
  }
}
