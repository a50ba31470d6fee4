package dev.starling.speaker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Event;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Slow heartbeats: when they apply, and that no fault is found later for them. */
class BeaconSimTest {
  @Test
  void aClusterAtRestSendsATenthOfTheHeartbeats() {
    simulate(
        2,
        run -> {
          // Simulated clocks do not drift, so jitter would keep two coinciding rounds overtaking
          // each other.
          run.cluster.delayMaxNanos = 1;
          long before = run.cluster.signals;
          run.expectServed(10_000);
          long fast = 200L * run.size * (run.size - 1);

          assertThat(run.cluster.signals - before).isBetween(fast / 12, fast / 8);
        });
  }

  @Test
  void anOwnerThatIsCutOffFallsSilentBeforeItIsReplacedWithinTheTimeout() {
    simulate(
        3,
        run -> {
          switch (run.placed.random.nextInt(3)) {
            case 0 -> run.cluster.faults.cut(run.owner.index);
            case 1 -> run.cluster.faults.mute(run.owner.index);
            default -> run.cluster.faults.deafen(run.owner.index);
          }
          run.expectMovedAfter(210);
        });
  }

  @Test
  void theHostProbeFindsAPowerCutAsSoon() {
    simulate(
        3,
        true,
        run -> {
          run.placed.strict = false;
          run.cluster.faults.cut(run.owner.index);
          run.cluster.runMillis(100);
          assertThat(run.placed.answering(run.ip)).anyMatch(name -> !name.equals(run.owner.name));
        });
  }

  @Test
  void aCrashIsFoundWithinTwoIntervals() {
    simulate(
        3,
        run -> {
          run.owner.alive = false;
          run.expectMovedAfter(125);
        });
  }

  @Test
  void beaconsAloneKeepAMemberForTheGraceAndOneSlowHeartbeat() {
    simulate(
        3,
        run -> {
          run.placed.strict = false;
          run.cluster.faults.part(run.owner.index, 1);
          run.cluster.runMillis(3_700);
          assertThat(run.cluster.nodes)
              .filteredOn(node -> node != run.owner)
              .noneMatch(
                  node -> Objects.requireNonNull(node.view).members().contains(run.owner.id));
        });
  }

  @Test
  void aFirewallThatBeginsToDropEchoRequestsCostsNoLeaseAndIsRarelyTested() {
    simulate(
        2,
        run -> {
          run.cluster.nodes.forEach(node -> run.cluster.kernels.filtering.add(node.index));
          run.expectServed(1_000);
          run.expectFast();
          long before = run.cluster.kernels.probes;
          run.expectServed(20_000);
          assertThat(run.cluster.kernels.probes - before).isLessThan(4L * run.size * run.size);
          run.cluster.kernels.filtering.clear();
          run.awaitRest();
        });
  }

  @Test
  void aUniqueIpOrTheSettingsOfOneMemberBringTheHeartbeatsBackWithoutAGap() {
    simulate(
        2,
        run -> {
          SimNode node = run.cluster.nodes.get(run.placed.random.nextInt(run.size));
          switch (run.placed.random.nextInt(3)) {
            case 0 -> run.cluster.step(node, new Event.StallConfigured(0, true));
            case 1 ->
                run.cluster.step(node, new Event.StallConfigured(run.cluster.stallNanos, false));
            default -> {
              run.cluster.configuration.unique = true;
              run.placed.reload(node.index);
            }
          }
          run.expectServed(60);
          run.expectFast();
          run.expectServed(5_000);
          run.expectFast();
        });
  }

  @Test
  void aSpeakerThatWasEvictedInAPauseGetsNoLeaseFromOldBeacons() {
    simulate(
        3,
        run -> {
          run.cluster.pause(run.owner.index, 3_500);
          run.expectMovedAfter(3_510);
          run.awaitRest();
        });
  }

  private static void simulate(int sizeMin, Consumer<Run> history) {
    simulate(sizeMin, false, history);
  }

  private static void simulate(int sizeMin, boolean hostProbe, Consumer<Run> history) {
    Consumer<PlacedCluster> prepared = placed -> history.accept(new Run(placed, hostProbe));
    int count = Math.max(2, Histories.COUNT / 100);
    assertThat(Histories.firstFailure(count, seed -> PlacedCluster.run(seed, sizeMin, prepared)))
        .isEmpty();
  }

  /** A cluster at rest. */
  private static final class Run {
    final PlacedCluster placed;
    final Cluster cluster;
    final int size;
    final ServiceIp ip;
    final SimNode owner;

    Run(PlacedCluster placed, boolean hostProbe) {
      this.placed = placed;
      cluster = placed.cluster;
      size = placed.size;
      ip = cluster.ips.getFirst();
      placed.failback = Duration.ZERO;
      cluster.delayMaxNanos = 300_000;
      cluster.stallNanos = 3_000_000_000L;
      cluster.configuration.unique = false;
      cluster.kernels.hasSetting = _ -> hostProbe;
      for (int node = 0; node < size; node++) {
        placed.start(node);
        cluster.runMillis(placed.random.nextLong(50));
      }
      awaitRest();
      cluster.runMillis(2_000 + placed.random.nextLong(500));
      owner =
          cluster.nodes.stream()
              .filter(node -> node.answers(ip, cluster.nowNanos()))
              .findFirst()
              .orElseThrow();
      placed.strict = true;
    }

    void awaitRest() {
      for (int millis = 0; !isAtRest(); millis += 50) {
        assertThat(millis).as("the wait for slow heartbeats").isLessThan(20_000);
        cluster.runMillis(50);
      }
    }

    private boolean isAtRest() {
      return cluster.nodes.stream().allMatch(node -> node.detector.restingPeers() == size - 1);
    }

    void expectFast() {
      assertThat(cluster.nodes).allMatch(node -> node.detector.restingPeers() == 0);
    }

    void expectServed(long millis) {
      for (long left = millis; left > 0; left -= 2) {
        cluster.runMillis(2);
        if (!owner.answers(ip, cluster.nowNanos())) {
          throw new AssertionError(owner.name + " does not answer");
        }
      }
    }

    void expectMovedAfter(long millis) {
      cluster.runMillis(millis);
      assertThat(placed.answering(ip)).hasSize(1).doesNotContain(owner.name);
    }
  }
}
