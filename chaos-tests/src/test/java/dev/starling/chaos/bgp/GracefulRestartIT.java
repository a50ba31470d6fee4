package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.bgp.router.Neighbor.Option;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restarts with {@code restartGrace}, as the router's kernel and a client behind it see them. */
@Tag("bgp")
@Tag("long")
class GracefulRestartIT extends BgpCase {
  private static final String SINGLE = "198.51.100.101";
  private static final List<String> BOTH = List.of("n1", "n2");
  private static final Duration GRACE = Duration.ofSeconds(20);

  /** The delay shows that the sessions wait for the routes. */
  private static final String SETTINGS =
      """
      restartGrace: 20s
      services:
        - {name: web, ips: [198.51.100.100, "2001:db8::100"], announce: [bgp], address: healthy}
        - name: single
          ips: [198.51.100.101]
          announce: [bgp]
          bgp: {ownerOnly: true}
          address: owner
          prefer: [n1]
      bgp:
        localAs: 65001
        announceDelay: 2s
        fastWithdrawal: true
        peers:
          - {address: 10.77.0.254, as: 65000, gracefulRestart: true, bfd: true}
          - {address: "IPV6", as: 65000, gracefulRestart: true, bfd: true}
      """
          .replace("IPV6", Plan.ipv6Of(BgpLab.ROUTER));

  @Test
  void birdKeepsTheSharedRoutesOfARestartButNotOfAStop() {
    startWith(Router::bird);
    assertARestartChangesOnlyTheOwnersRoute();
    assertAStopWithdraws();
  }

  @Test
  void frrDoesSoTooAndDropsTheRoutesAtTheEndOfTheGrace() {
    startWith(Router::frr);
    assertARestartChangesOnlyTheOwnersRoute();

    long ended = speakers.signal("n1", Posix.SIGUSR1);
    assertThat(Duration.ofNanos(removal(ended) - ended)).isBetween(GRACE, GRACE.plusSeconds(4));
  }

  @Test
  void aPeerWithoutGracefulRestartLosesTheRoutes() {
    build(2, Router::bird, BgpLab.IPS);
    lab.router().configure(lab.sessions(neighbor -> neighbor));
    start(SETTINGS.replace("gracefulRestart: true, bfd: true", "gracefulRestart: false"));
    assertServed(BgpLab.IPS, BOTH);

    long ended = speakers.signal("n1", Posix.SIGUSR1);
    assertThat((removal(ended) - ended) / 1e6).isLessThan(PROMPT_MILLIS);
    assertServed(BgpLab.IPS, List.of("n2"));
  }

  private void startWith(BiFunction<Namespace, Path, Router> router) {
    build(2, router, BgpLab.IPS);
    lab.router()
        .configure(lab.sessions(each -> each.with(Option.GRACEFUL_RESTART).with(Option.BFD)));
    start(SETTINGS);
    await("BFD", () -> BOTH.stream().map(Plan::ipv4Of).allMatch(lab.router()::isBfdUp));
    lab.awaitRoutes(BgpLab.IPS, BOTH);
    lab.awaitRoutes(List.of(SINGLE), List.of("n1"));
    speakers.awaitCalm();
  }

  private void assertARestartChangesOnlyTheOwnersRoute() {
    long since = speakers.signal("n1", Posix.SIGUSR1);
    speakers.speaker("n1").awaitEnd(BgpLab.LIMIT);
    long moved = lab.router().table().await(SINGLE, List.of(Plan.ipv4Of("n2")), BgpLab.LIMIT);
    assertThat((moved - since) / 1e6).isLessThan(PROMPT_MILLIS);
    await("the end of BFD", () -> !lab.router().isBfdUp(Plan.ipv4Of("n1")));
    assertServed(BgpLab.IPS, BOTH);

    speakers.start("n1");
    lab.awaitRoutes(List.of(SINGLE), List.of("n1"));
    await("the session", () -> lab.router().isEstablished(Plan.ipv6Of("n1")));
    // End-of-RIB follows the session's first update.
    Patience.pause(500);

    for (String ip : BgpLab.IPS) {
      assertThat(lab.router().table().changes(ip, since)).as(ip).isEmpty();
    }
    assertThat(lab.router().table().changes(SINGLE, since))
        .noneMatch(change -> change.nextHops().isEmpty());
  }

  private void assertAStopWithdraws() {
    long stopped = speakers.signal("n1", Posix.SIGTERM);
    assertThat((removal(stopped) - stopped) / 1e6).isLessThan(PROMPT_MILLIS);
  }

  private long removal(long since) {
    return lab.router().table().awaitRemoval(BgpLab.IPV4, Plan.ipv4Of("n1"), since, BgpLab.LIMIT);
  }
}
