package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.sim.SimConnections.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** When {@code connections.reset} wakes the clients that a node leaves behind. */
class WakingSimTest {
  private static final Duration DRAIN = Duration.ofSeconds(8);

  @Test
  void aPlannedMoveWithoutADrainWakesTheClientsOnEveryHost() {
    simulate(
        Duration.ZERO,
        run -> {
          run.cluster.drain(run.owner, true);
          run.expectQuiet(1_900);
          run.expectWoken(1_500);
        });
  }

  @Test
  void theNextOwnerWakesTheClientsOfAStoppedSpeaker() {
    simulate(
        Duration.ZERO,
        run -> {
          run.cluster.terminate(run.owner);
          run.expectQuiet(1_900);
          run.expectWoken(1_500);
        });
  }

  @Test
  void aDrainIsLeftAloneUntilItsTimeEnds() {
    simulate(
        DRAIN,
        run -> {
          run.cluster.drain(run.owner, true);
          run.expectQuiet(DRAIN.toMillis());
          run.expectWoken(3_500);
        });
  }

  @Test
  void theClientsThatOutlastTheDrainOfAStoppedSpeakerAreWoken() {
    simulate(
        DRAIN,
        run -> {
          run.cluster.terminate(run.owner);
          run.expectQuiet(DRAIN.toMillis());
          run.expectWoken(3_500);
        });
  }

  @Test
  void everySurvivorPromptsItsProgramsOnceTheHostIsDead() {
    for (Duration drain : List.of(Duration.ZERO, DRAIN)) {
      simulate(
          drain,
          run -> {
            run.cluster.faults.cut(run.owner);
            run.cluster.kill(run.owner);
            run.expectQuiet(2_000);
            run.expectWoken(1_000);
          });
    }
  }

  @Test
  void aCrashedSpeakerOnALiveHostHasTimeToReturn() {
    simulate(
        Duration.ZERO,
        run -> {
          run.cluster.kill(run.owner);
          run.expectQuiet(9_500);
          run.expectWoken(1_500);
        });
  }

  @Test
  void aNewSpeakerWakesTheProgramsThatLostTheAddressOfTheLastOne() {
    simulate(
        Duration.ZERO,
        run -> {
          run.cluster.configuration.addresses = Map.of("web", AddressMode.OWNER);
          run.cluster.kill(run.owner);
          run.cluster.runMillis(20_000);
          run.start(run.owner);
          run.cluster.drain(run.owner, true);
          run.cluster.runMillis(6_000);
          assertThat(run.tcp.promptedLocally).contains(run.owner);
        });
  }

  @Test
  void aShortSilenceWakesNobody() {
    simulate(
        Duration.ZERO,
        run -> {
          run.cluster.faults.cut(run.owner);
          run.cluster.runMillis(run.placed.random.nextLong(300, 1_900));
          run.cluster.faults.heal();
          run.cluster.runMillis(15_000);
          assertThat(run.tcp.woken).isEmpty();
        });
  }

  @Test
  void aRestartWithinItsGraceWakesNobody() {
    simulate(
        Duration.ZERO,
        10_000_000_000L,
        run -> {
          SimNode node = run.cluster.nodes.get(run.owner);
          node.drainUntilNanos = run.cluster.nowNanos() + Handovers.DRAIN_NANOS;
          run.cluster.step(node, new Event.RestartRequested());
          run.expectQuiet(5_000);
          run.start(run.owner);
          run.expectQuiet(15_000);
        });
  }

  private static void simulate(Duration drain, Consumer<Run> history) {
    simulate(drain, 0, history);
  }

  private static void simulate(Duration drain, long graceNanos, Consumer<Run> history) {
    assertThat(
            Histories.firstFailure(
                Seeds.share(100),
                seed ->
                    PlacedCluster.run(
                        seed, 2, it -> history.accept(new Run(it, drain, graceNanos)))))
        .isEmpty();
  }

  /** A settled cluster with one waiting client. */
  private static final class Run {
    final PlacedCluster placed;
    final Cluster cluster;
    final SimConnections tcp;
    final int owner;
    final Connection waiting;

    Run(PlacedCluster placed, Duration drain, long graceNanos) {
      this.placed = placed;
      cluster = placed.cluster;
      tcp = cluster.connections;
      ServiceIp ip = cluster.ips.getFirst();
      cluster.graceNanos = graceNanos;
      placed.failback = Duration.ZERO;
      cluster.configuration.addresses =
          placed.random.nextBoolean() ? Map.of("web", AddressMode.OWNER) : Map.of();
      cluster.configuration.connections =
          Map.of(ip, ConnectionRule.of("web", drain).withReset(true));
      for (int i = 0; i < placed.size; i++) {
        start(i);
      }
      cluster.runMillis(15_000);
      owner = Objects.requireNonNull(tcp.neighbours.get(ip));
      waiting = new Connection(ip, owner);
      tcp.open.add(waiting);
      tcp.promptedLocally.clear();
    }

    void start(int index) {
      placed.start(index);
      tcp.start(cluster.nodes.get(index));
    }

    void expectQuiet(long millis) {
      cluster.runMillis(millis);
      assertThat(tcp.woken).isEmpty();
      assertThat(tcp.promptedLocally).isEmpty();
    }

    void expectWoken(long millis) {
      cluster.runMillis(millis);
      assertThat(tcp.woken).containsExactly(waiting);
      assertThat(cluster.nodes)
          .allMatch(node -> !node.alive || tcp.promptedLocally.contains(node.index));
    }
  }
}
