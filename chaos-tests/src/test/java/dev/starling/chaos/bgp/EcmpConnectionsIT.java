package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Clients;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.netns.Posix;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Open TCP connections while the router hashes them to other nodes. */
@Tag("long")
@Tag("bgp")
@Tag("connections")
class EcmpConnectionsIT extends BgpCase {
  private static final String SETTINGS =
      """
      connections: {drain: 5m, reset: true}
      services:
        - {name: web, ips: [198.51.100.100, "2001:db8::100"], announce: [bgp], address: healthy}
      bgp:
        localAs: 65001
        peers: [{address: 10.77.0.254, as: 65000}, {address: "fd77::1:254", as: 65000}]
      """;

  @BeforeAll
  void startLab() {
    build(3, Router::frr, BgpLab.IPS);
    lab.router().configure(lab.sessions(neighbor -> neighbor));
    start(SETTINGS);
    speakers.awaitCalm();
  }

  @Test
  void connectionsSurviveADrainAndItsEnd() {
    leaveAndReturn(() -> speakers.drain("n1", true), () -> speakers.drain("n1", false));
  }

  @Test
  void connectionsSurviveAStopAndAStart() {
    leaveAndReturn(() -> speakers.signal("n1", Posix.SIGTERM), () -> speakers.start("n1"));
  }

  private void leaveAndReturn(Runnable leave, Runnable comeBack) {
    try (Clients before = clientsOf(ALL)) {
      leave.run();
      try (Clients between = clientsOf(OTHERS)) {
        Clients.letSend();
        comeBack.run();
        assertServed(BgpLab.IPS, ALL);
        speakers.awaitCalm();
        Clients.letSend();
        assertThat(before.broken()).as("opened with three nodes").containsOnly(0);
        assertThat(between.broken()).as("opened with two nodes").containsOnly(0);
      }
    }
  }

  private Clients clientsOf(List<String> nodes) {
    assertServed(BgpLab.IPS, nodes);
    return Clients.mixed(
        lab.network().node("user"), nodes.stream().map(lab.network()::node).toList(), BgpLab.IPS);
  }
}
