package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** When the speakers test their forwarding paths, and what they conclude. */
class PathSimTest {
  private static final int SEEDS = 12;
  private static final ConnectionRule DRAIN =
      ConnectionRule.of("web", Duration.ofMinutes(5)).withReset(true);

  @Test
  void aPeerWithoutTheSettingIsNamedOnlyIfThatLastsAndUntilItGetsIt() {
    simulate(
        run -> {
          Map<ServiceIp, ConnectionRule> all = run.cluster.configuration.connections;
          run.cluster.configuration.connections = Map.of();
          run.placed.reload(1);
          run.cluster.runMillis(9_000);
          assertThat(run.causes(0)).isEmpty();

          run.cluster.runMillis(2_000);
          assertThat(run.node(0).speaker.diagnosis().problems())
              .anyMatch(it -> it.message().endsWith("has no service with connections.drain"));
          run.cluster.configuration.connections = all;
          run.placed.reload(1);
          run.cluster.runMillis(1_000);
          assertThat(run.causes(0)).isEmpty();
        });
  }

  @Test
  void everyPathPassesAtTheStartAndIsProbedOnceAMinute() {
    simulate(
        run -> {
          run.expectAllPassed();
          long before = run.paths.probes;
          run.cluster.runMillis(60_000);
          int paths = run.cluster.nodes.stream().mapToInt(it -> status(it).paths().size()).sum();
          assertThat(run.paths.probes - before).isEqualTo(paths);
        });
  }

  @Test
  void aNewOutputFilterShowsWithinSeventySecondsAndItsRepairWithinEleven() {
    simulate(
        run -> {
          run.paths.filtering.add(0);
          run.cluster.runMillis(70_000);
          assertThat(run.causes(0)).containsExactly("connections_output_filtered");
          assertThat(status(run.node(1)).problems())
              .extracting(it -> it.cause() + " " + it.peer())
              .containsExactly("connections_path_failed n1");
          run.paths.filtering.clear();
          run.cluster.runMillis(11_000);
          run.expectAllPassed();
        });
  }

  @Test
  void aNewFilterShowsWithinTenSecondsWhileConnectionsDrain() {
    simulate(
        run -> {
          ServiceIp ip = run.cluster.ips.getFirst();
          int owner = Objects.requireNonNull(run.cluster.connections.neighbours.get(ip));
          run.cluster.connections.open.add(new SimConnections.Connection(ip, owner));
          run.cluster.drain(owner, true);
          run.cluster.runMillis(8_000);
          run.paths.filtering.add((owner + 1) % run.placed.size);
          run.cluster.runMillis(10_000);
          assertThat(run.causes(owner)).containsExactly("connections_path_failed");
        });
  }

  @Test
  void aCheckFindsANewFaultAndItsRepairAtOnce() {
    simulate(
        run -> {
          run.paths.guarded.add(1);
          run.check(0);
          run.cluster.runMillis(2_000);
          assertThat(status(run.node(0)).check()).as("before the result is certain").isNull();
          run.cluster.runMillis(2_500);
          assertThat(status(run.node(0)).check()).isNotNull();
          assertThat(status(run.node(0)).paths())
              .allMatch(it -> it.result().equals(it.peer().equals("n2") ? "failed" : "passed"));
          run.paths.guarded.clear();
          run.check(0);
          run.cluster.runMillis(300);
          assertThat(run.causes(0)).isEmpty();
        });
  }

  @Test
  void noRestartStallDeathOrFirewallReloadRaisesAProblem() {
    simulate(
        run -> {
          run.cluster.afterStep =
              (_, _) -> run.cluster.nodes.forEach(it -> assertThat(run.causes(it.index)).isEmpty());
          for (int round = 0; round < 5; round++) {
            run.disturb(1 + run.placed.random.nextInt(run.placed.size - 1));
            run.cluster.runMillis(12_000);
          }
          run.cluster.runMillis(12_000);
          run.expectAllPassed();
        });
  }

  @Test
  void aPeerThatStallsEverySecondHidesNoFault() {
    simulate(
        run -> {
          run.paths.filtering.add(0);
          run.check(0);
          for (int second = 0; second < 20; second++) {
            run.cluster.pause(1, 400);
            run.cluster.runMillis(1_000);
          }
          assertThat(run.causes(0)).containsExactly("connections_output_filtered");
        });
  }

  @Test
  void aPeerThatCannotForwardIsNotTested() {
    simulate(
        run -> {
          run.cluster.terminate(1);
          run.cluster.runMillis(3_000);
          run.cluster.connections.unable.add(1);
          run.start(1);
          run.cluster.runMillis(12_000);
          assertThat(status(run.node(0)).problems()).isEmpty();
          assertThat(status(run.node(0)).paths())
              .filteredOn(it -> it.peer().equals("n2"))
              .extracting(it -> it.result() + ": " + it.reason())
              .containsOnly("untested: the peer does not forward packets");
        });
  }

  @Test
  void aPeerThatLacksTheDrainOfOneIpIsAProblemAndCountsItsConnections() {
    simulate(
        run -> {
          ServiceIp ip = run.cluster.ips.getFirst();
          int owner = Objects.requireNonNull(run.cluster.connections.neighbours.get(ip));
          Map<ServiceIp, ConnectionRule> all = run.cluster.configuration.connections;
          run.cluster.configuration.connections = new HashMap<>(all);
          run.cluster.configuration.connections.remove(ip);
          run.placed.reload(owner);
          run.cluster.connections.open.add(new SimConnections.Connection(ip, owner));
          run.cluster.runMillis(7_000);
          assertThat(run.causes(owner)).isEmpty();
          assertThat(run.causes((owner + 1) % run.placed.size))
              .containsExactly("connections_drain_differs");
          run.check(owner);
          run.cluster.runMillis(100);
          assertThat(Objects.requireNonNull(status(run.node(owner)).check()).openWithoutDrain())
              .isOne();

          run.cluster.configuration.connections = all;
          run.placed.reload(owner);
          run.cluster.runMillis(2_000);
          run.expectAllPassed();
        });
  }

  private static PathStatus status(SimNode node) {
    return node.speaker.diagnosis().paths();
  }

  private static void simulate(Consumer<Run> history) {
    for (long seed : Seeds.of(SEEDS)) {
      PlacedCluster.run(
          seed, 2 + Math.floorMod(seed, 3), placed -> history.accept(new Run(placed)));
    }
  }

  private static final class Run {
    final PlacedCluster placed;
    final Cluster cluster;
    final SimPaths paths;

    Run(PlacedCluster placed) {
      this.placed = placed;
      cluster = placed.cluster;
      paths = cluster.connections.paths;
      cluster.stallNanos = 3_000_000_000L;
      cluster.graceNanos = placed.random.nextInt(2) * 10_000_000_000L;
      Map<ServiceIp, ConnectionRule> rules = new HashMap<>();
      cluster.ips.subList(0, 3).forEach(ip -> rules.put(ip, DRAIN));
      cluster.configuration.connections = rules;
      for (int i = 0; i < placed.size; i++) {
        start(i);
      }
      cluster.runMillis(12_000);
    }

    SimNode node(int index) {
      return cluster.nodes.get(index);
    }

    void start(int index) {
      placed.start(index);
      cluster.connections.start(node(index));
    }

    void check(int index) {
      cluster.step(node(index), new Event.KernelReported(new KernelReport.CheckWanted()));
    }

    List<String> causes(int index) {
      return node(index).speaker.diagnosis().problems().stream()
          .map(Problem::cause)
          .filter(it -> it.startsWith("connections_"))
          .toList();
    }

    /** Disturbs a peer of the first node, which probes it just then. */
    void disturb(int index) {
      int kind = placed.random.nextInt(5);
      switch (kind) {
        case 0 -> cluster.pause(index, 2_500);
        case 1 -> paths.filtering.add(index);
        case 2 -> cluster.faults.cut(index);
        case 3 -> cluster.kill(index);
        default -> cluster.terminate(index);
      }
      check(0);
      cluster.runMillis(placed.random.nextLong(500, kind == 1 ? 2_900 : 8_000));
      paths.filtering.clear();
      cluster.faults.heal();
      if (kind >= 3) {
        cluster.runMillis(node(index).alive ? 3_000 : 0);
        start(index);
      }
    }

    void expectAllPassed() {
      for (SimNode node : cluster.nodes) {
        assertThat(status(node).problems()).isEmpty();
        assertThat(status(node).paths()).allMatch(PathStatus.Path::hasPassed);
        assertThat(status(node).paths().stream().map(PathStatus.Path::peer).distinct())
            .hasSize(placed.size - 1);
      }
    }
  }
}
