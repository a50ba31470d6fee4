package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.bgp.router.RouterSetup;
import dev.starling.chaos.netns.Plan;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** BIRD has the IPv4 service IP by BGP with BFD, and the IPv6 one as a static route with BFD. */
@Tag("bgp")
@Tag("long")
class BfdIT extends BgpCase {
  @BeforeAll
  void startLab() {
    build(3, Router::bird, BgpLab.IPS);
    List<Neighbor> neighbors =
        ALL.stream()
            .map(node -> Neighbor.of(Plan.ipv4Of(node), BgpLab.NODE_AS).with(Neighbor.Option.BFD))
            .toList();
    lab.router()
        .configure(
            RouterSetup.of("10.77.0.254", BgpLab.ROUTER_AS)
                .with(neighbors)
                .withStatic(BgpLab.IPV6, ALL.stream().map(Plan::ipv6Of).toList()));
    start(
        """
        bgp:
          localAs: 65001
          guardTimeout: 1s
          bfdProfiles: [{name: fast, receiveInterval: 150ms, transmitInterval: 150ms}]
          peers: [{address: 10.77.0.254, as: 65000, holdTime: 30s, bfd: fast}]
          staticBfd: [{address: "fd77::1:254", bfd: fast}]
        services:
          - {name: web, ips: [198.51.100.100], announce: [bgp], address: healthy}
          - name: fixed
            ips: ["2001:db8::100"]
            announce: [static]
            address: healthy
            checks: [{%s, interval: 100ms, onFailure: exclude}]
        """
            .formatted(StarlingSpeakers.CHECK));
  }

  @BeforeEach
  void awaitBfd() {
    speakers.awaitGroup(ALL);
    lab.awaitRoutes(BgpLab.IPS, ALL);
    await("BFD with n1", () -> lab.router().isBfdUp(Plan.ipv4Of("n1")));
  }

  @Test
  void theRouterDropsANodeWithoutPower() {
    assertShortGap(BgpLab.IPS);
    assertServed(BgpLab.IPS, ALL);
  }

  @Test
  void aFailedCheckClosesOnlyTheStaticSession() {
    long start = System.nanoTime();

    assertLossless(BgpFault.CHECK, List.of(BgpLab.IPV6));

    assertThat(lab.router().table().changes(BgpLab.IPV4, start)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"DRAIN", "STOP", "KILL", "FREEZE"})
  void bothKindsOfRouteEndWithTheSpeaker(BgpFault fault) {
    assertLossless(fault, BgpLab.IPS);
  }
}
