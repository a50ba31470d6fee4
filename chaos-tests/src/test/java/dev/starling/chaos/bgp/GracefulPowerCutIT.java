package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.bgp.router.Neighbor.Option;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What {@code gracefulRestart} gains in a restart and costs in a power cut, with routers that are
 * configured as in the manual. Only n1 has the setting, and only the IPv6 sessions have BFD.
 */
@Tag("bgp")
@Tag("long")
class GracefulPowerCutIT extends BgpCase {
  private static final String BY_HOLD_TIMER = BgpLab.IPV4;
  private static final String BY_BFD = BgpLab.IPV6;
  private static final double GRACE_MILLIS = 30_000;
  private static final String SETTINGS =
      """
      restartGrace: 30s
      services:
        - {name: web, ips: [198.51.100.100, "2001:db8::100"], announce: [bgp], address: healthy}
      bgp:
        localAs: 65001
        peers:
          - {address: 10.77.0.254, as: 65000, nodes: [n1], gracefulRestart: true}
          - {address: "IPV6", as: 65000, nodes: [n1], gracefulRestart: true, bfd: true}
          - {address: 10.77.0.254, as: 65000, nodes: [n2]}
          - {address: "IPV6", as: 65000, nodes: [n2], bfd: true}
      """
          .replace("IPV6", Plan.ipv6Of(BgpLab.ROUTER));

  @ParameterizedTest
  @CsvSource({"BIRD, false", "FRR, true"})
  void aRestartKeepsTheRoutesAndAPowerCutIsNoSlower(String router, boolean keepsWithBfd) {
    build(2, router.equals("BIRD") ? Router::bird : Router::frr, BgpLab.IPS);
    lab.router()
        .configure(lab.sessions(it -> it.address().contains(":") ? it.with(Option.BFD) : it));
    start(SETTINGS);
    awaitSessions();

    long restart = speakers.signal("n1", Posix.SIGUSR1);
    await("the end of BFD", () -> !lab.router().isBfdUp(Plan.ipv6Of("n1")));
    speakers.start("n1");
    awaitSessions();
    List<String> kept =
        BgpLab.IPS.stream()
            .filter(ip -> lab.router().table().changes(ip, restart).isEmpty())
            .toList();
    System.out.println(router + " keeps through a restart: " + kept);

    long graceful = lab.powerOff("n1");
    long plain = lab.powerOff("n2");
    for (String ip : BgpLab.IPS) {
      System.out.printf(
          "%s drops %s after %.0f ms, and with gracefulRestart after %.0f ms%n",
          router, ip, removal(ip, "n2", plain), removal(ip, "n1", graceful));
    }

    assertThat(kept).isEqualTo(keepsWithBfd ? BgpLab.IPS : List.of(BY_HOLD_TIMER));
    assertThat(removal(BY_HOLD_TIMER, "n1", graceful)).isLessThan(GRACE_MILLIS / 2);
    assertThat(removal(BY_BFD, "n1", graceful)).isLessThan(PROMPT_MILLIS);
  }

  private void awaitSessions() {
    speakers.awaitCalm();
    for (String node : lab.nodes()) {
      await("BFD", () -> lab.router().isBfdUp(Plan.ipv6Of(node)));
      for (String ip : BgpLab.IPS) {
        await("the session", () -> lab.router().isEstablished(BgpLab.nextHop(ip, node)));
      }
    }
    lab.awaitRoutes(BgpLab.IPS, lab.nodes());
    // End-of-RIB follows the session's first update.
    Patience.pause(2_000);
  }

  private double removal(String ip, String node, long since) {
    String hop = BgpLab.nextHop(ip, node);
    return Millis.between(since, lab.router().table().awaitRemoval(ip, hop, since, BgpLab.LIMIT));
  }
}
