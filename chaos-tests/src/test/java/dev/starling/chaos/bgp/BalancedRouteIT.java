package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Clients;
import dev.starling.chaos.bgp.router.Router;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A balanced IP whose one route leads to its owner, with the clients behind the router. */
@Tag("bgp")
@Tag("connections")
@Tag("long")
class BalancedRouteIT extends BgpCase {
  private static final String SETTINGS =
      """
      services:
        - name: web
          ips: [198.51.100.100, "2001:db8::100"]
          announce: [bgp]
          bgp: {ownerOnly: true}
          prefer: [n1, n2]
          balance: true
      bgp:
        localAs: 65001
        peers: [{address: 10.77.0.254, as: 65000}, {address: "fd77::1:254", as: 65000}]
      """;

  @Test
  void allNodesServeAndADrainOfTheOwnerBreaksNothing() {
    build(3, Router::bird, BgpLab.IPS);
    lab.router().configure(lab.sessions(neighbor -> neighbor));
    start(SETTINGS);
    awaitServers("n1", ALL);

    try (Clients clients =
        Clients.mixed(
            lab.network().node("user"),
            ALL.stream().map(lab.network()::node).toList(),
            BgpLab.IPS)) {
      speakers.drain("n1", true);
      awaitServers("n2", OTHERS);
      Clients.letSend();
      assertThat(clients.broken()).containsOnly(0);
    }
  }

  private void awaitServers(String owner, List<String> nodes) {
    lab.awaitRoutes(BgpLab.IPS, List.of(owner));
    Awaitility.await()
        .atMost(BgpLab.LIMIT)
        .untilAsserted(() -> BgpLab.IPS.forEach(ip -> assertServed(lab.client(), ip, nodes)));
  }
}
