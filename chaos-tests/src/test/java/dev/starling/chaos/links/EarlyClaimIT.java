package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.kube.lab.Echo;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.StreamClient;
import dev.starling.chaos.observe.TcpServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Three hosts with the guide's short timers, and a service that keeps its connections. */
@Tag("hosts")
@Tag("alone")
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EarlyClaimIT extends ServedCase {
  private static final int NODES = 3;
  private static final Duration OUTAGE = Duration.ofMillis(500);

  private final List<TcpServer> servers = new ArrayList<>();

  @Override
  protected LabSetup setup() {
    return LabSetup.of(NODES, Needs.lab())
        .withObserver()
        .with(
            all ->
                all.withoutServices()
                    .withService(
                        "web",
                        Plan.of(NODES).serviceIps(),
                        "address: owner, connections: {drain: 5m}")
                    .with("restartGrace", "30s")
                    .with("detection", "{interval: 2ms, timeout: 4ms}"));
  }

  @BeforeAll
  void leaveTheAddressesToTheSpeakers() {
    for (String node : nodes) {
      lab.network().node(node).ip("address flush dev lo scope global\n");
      servers.add(TcpServer.echoing(lab.network().node(node), node, Echo.STREAM_PORT));
    }
    awaitServedBy(owner);
    Steadiness.await(lab);
  }

  @AfterAll
  void closeServers() {
    servers.forEach(TcpServer::close);
  }

  @Test
  void theIpsOfADeadHostMoveBeforeTheView() {
    Watch cut = cutPower(owner);
    awaitServedBy(heir);
    Steadiness.await(lab, Steadiness.Expected.of(others(owner)));
    long viewNanos =
        cut.events(heir).stream()
            .filter(it -> it.installsViewWithout(owner))
            .findFirst()
            .orElseThrow()
            .nanos();
    for (String ip : lab.plan().serviceIps()) {
      assertThat(cut.firstFrame(ip, owner).orElseThrow())
          .isLessThan(Millis.between(cut.nanos(), viewNanos));
    }
    cut.oneOwner().clientEndsAt(heir);
  }

  @Test
  void nothingMovesWhileTheOwnersHostCanBeReached() {
    Network network = lab.network();
    List<Runnable> events = new ArrayList<>();
    events.add(() -> network.pauseSwitch(OUTAGE));
    events.add(() -> network.silence(heir, () -> Patience.pause(OUTAGE.toMillis())));
    events.add(() -> network.reloadFirewall(heir, OUTAGE));
    events.add(() -> network.reloadFirewall(owner, OUTAGE));
    events.add(this::stallTheOwner);
    nodes.forEach(node -> events.add(() -> restart(node, Posix.SIGUSR1)));
    try (var streams = streams()) {
      for (Runnable event : events) {
        Watch watch = Watch.start(lab);
        event.run();
        Steadiness.await(lab);
        assertThat(watch.claims())
            .as("claims in event %d", events.indexOf(event))
            .allMatch(frame -> frame.mac().equals(Plan.macOf(owner)));
      }
      assertThat(streams.broken()).as("broken connections").isZero();
    }
  }

  @Test
  void aSuccessorThatStopsRemovesItsStandbyRule() {
    String ip = lab.plan().serviceIps().getFirst();
    await().until(() -> rulesOf(heir).contains(ip));

    speaker(heir).end(Posix.SIGTERM);

    await().until(() -> rulesOf(heir).isBlank());
  }

  private String rulesOf(String node) {
    return Command.run(lab.network().node(node).command(List.of("nft", "list", "ruleset")));
  }

  /** A wrong claim pauses the short timers, so this runs last. */
  @Test
  @Order(Integer.MAX_VALUE)
  void anOwnerThatWasOutOfReachGetsItsIpsBackWithTheirConnections() {
    try (var streams = streams()) {
      Watch watch = Watch.start(lab);
      lab.network().silence(owner, () -> Patience.pause(60));
      Steadiness.await(lab);
      awaitServedBy(owner);
      watch.takenOver(owner).clientEndsAt(owner);
      assertThat(streams.broken()).as("broken connections").isZero();
    }
  }

  private void stallTheOwner() {
    speaker(owner).signal(Posix.SIGSTOP);
    Patience.pause(1_000);
    speaker(owner).signal(Posix.SIGCONT);
  }

  private StreamClient streams() {
    return StreamClient.echoed(
        lab.network().client(), lab.plan().serviceIps(), Echo.STREAM_PORT, 100);
  }
}
