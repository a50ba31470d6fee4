package dev.starling.sim;

import static dev.starling.sim.ConnectionsSimTest.DRAIN;
import static dev.starling.sim.ConnectionsSimTest.simulate;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.step.time.Delays;
import dev.starling.election.ServiceIp;
import dev.starling.sim.ConnectionsSimTest.Run;
import dev.starling.sim.SimConnections.Connection;
import dev.starling.sim.SimConnections.Fate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The ring keeps every connection while any or all speakers are away, and while nodes join. */
class RingSimTest {
  private static final long MS = 1_000_000L;

  @Test
  void aSlowKernelBreaksNoConnectionOfAnOwnerThatLosesOnlyItsDatagrams() {
    simulate(
        DRAIN,
        run -> {
          run.tcp.applyNanos = 600 * MS;
          IntStream.range(0, run.placed.size)
              .filter(peer -> peer != run.owner)
              .forEach(peer -> run.cluster.faults.block(peer, run.owner));
          run.talk(6_000);
          run.expectDelivered();
        });
  }

  @Test
  void aSlowKernelBreaksNoConnectionOfAFrozenOwner() {
    simulate(
        DRAIN,
        run -> {
          run.tcp.applyNanos = 600 * MS;
          run.cluster.pause(run.owner, 6_000);
          // A frozen speaker's managed address expires soon after this.
          run.talk(3_900);
          assertThat(run.tcp.neighbours.get(run.first.ip())).isNotEqualTo(run.owner);
          run.expectDelivered();
        });
  }

  @Test
  void aSlowKernelHardlyDelaysTheFailoverFromADeadHost() {
    simulate(
        DRAIN,
        run -> {
          run.cluster.pause(run.owner, 1_000);
          run.talk(5_000);
          run.tcp.applyNanos = 60_000 * MS;
          run.cluster.faults.cut(run.owner);
          run.cluster.runMillis(run.placed.size > 2 ? 700 : 1_500);
          assertThat(run.tcp.neighbours.get(run.first.ip())).isNotEqualTo(run.owner);
        });
  }

  @Test
  @Tag("exhaustive")
  void speakersMayStopCrashAndRestartInAnyOrder() {
    Consumer<Run> history = RingSimTest::replaceSpeakers;
    simulate(DRAIN, history);
    // Without a restart grace, a new group settles long after a crash.
    PlacedCluster.run(623_175_794, 2, it -> history.accept(new Run(it, DRAIN)));
    // The first speaker to return saw only some of the others leave.
    PlacedCluster.run(32, 2, it -> history.accept(new Run(it, DRAIN)));
    // Two speakers crash 25 ms apart, and the second has no rule that leads to the first.
    PlacedCluster.run(105, 2, it -> history.accept(new Run(it, DRAIN)));
    // One speaker crashes while another stops.
    PlacedCluster.run(655_643_745, 2, it -> history.accept(new Run(it, DRAIN)));
    PlacedCluster.run(655_643_724, 2, it -> history.accept(new Run(it, DRAIN)));
    // A holder that only the file names returns, and the members learn of it one by one.
    PlacedCluster.run(128, 2, it -> history.accept(new Run(it, DRAIN)));
    // The same for a holder that has taken the IP after the others had stored their files.
    PlacedCluster.run(176, 2, it -> history.accept(new Run(it, DRAIN)));
  }

  @Test
  void aNodeThatRejoinsLearnsOfAHolderWhoseSpeakerHasLeftMeanwhile() {
    simulate(
        DRAIN,
        run -> {
          if (run.placed.size < 4) {
            return;
          }
          run.cluster.faults.cut(run.owner);
          run.talk(1_500);
          int successor = Objects.requireNonNull(run.tcp.neighbours.get(run.first.ip()));
          run.cluster.terminate(successor);
          run.talk(300);
          run.cluster.faults.heal();
          // Until the members have exchanged their reports, a packet may still miss that holder.
          run.cluster.runMillis(1_000);
          run.talk(7_000);
          run.expectDelivered();
        });
  }

  @Test
  void aDrainKeepsItsTimeThroughARestart() {
    simulate(
        Duration.ofSeconds(20),
        run -> {
          run.drainOwner();
          run.talk(10_000);
          run.cluster.terminate(run.owner);
          run.talk(1_500);
          run.start(run.owner);
          run.cluster.drain(run.owner, true);
          run.talk(6_000);
          run.expectDelivered();
          run.cluster.runMillis(4_000);
          // Without the file, a speaker learns from its peers only that it drains.
          assertThat(run.tcp.woken.contains(run.first)).isEqualTo(run.cluster.fromFiles);
        });
  }

  @Test
  void severalNodesMayJoinAtOnce() {
    routed(
        routed -> {
          Cluster cluster = routed.cluster;
          List<Integer> joiners = routed.all().subList(2, routed.size);
          joiners.forEach(index -> cluster.drain(index, true));
          cluster.runMillis(8_000);
          connect(routed, List.of(0, 1));
          cluster.connections.applyNanos = 40 * MS;
          joiners.forEach(index -> cluster.drain(index, false));
          cluster.runMillis(3_000);
          assertThat(cluster.router.nextHops(RoutedCluster.WEB)).hasSize(routed.size);
        });
  }

  @Test
  void aCrashResetsNothingWhileTheViewsDiffer() {
    routed(
        routed -> {
          connect(routed, routed.all());
          routed.cluster.connections.applyNanos = 40 * MS;
          routed.cluster.kill(routed.random.nextInt(routed.size));
          routed.cluster.runMillis(3_000);
        });
  }

  @Test
  void theLastSpeakerOfAHostMayRemoveItsRulesAfterItsWait() {
    routed(
        routed -> {
          Cluster cluster = routed.cluster;
          connect(routed, routed.all().subList(2, routed.size));
          cluster.connections.applyNanos = 40 * MS;
          for (SimNode node : cluster.nodes.subList(0, 2).stream().toList()) {
            cluster.afterStep = cluster.afterStep.andThen(removeRulesAfterStop(cluster, node));
            cluster.terminate(node.index);
            cluster.runMillis(routed.random.nextLong(3_000));
          }
          cluster.runMillis(5_000);
          assertThat(cluster.connections.hasTable(1)).isFalse();
        });
  }

  private static BiConsumer<SimNode, List<Effect>> removeRulesAfterStop(
      Cluster cluster, SimNode leaver) {
    Runnable remove =
        () -> {
          cluster.connections.ask(leaver, new KernelRequest.RemoveTable(Set.of()));
          cluster.afterStep.accept(leaver, List.of());
        };
    return (node, effects) -> {
      if (node == leaver && effects.stream().anyMatch(Effect.Leave.class::isInstance)) {
        cluster.timeline.in(Delays.AFTER_STOP_NANOS, remove);
      }
    };
  }

  @Test
  void aNextHopThatReturnsFromAnOutageResetsNothing() {
    routed(
        routed -> {
          connect(routed, routed.all().subList(1, routed.size));
          routed.cluster.faults.cut(0);
          routed.cluster.runMillis(routed.random.nextLong(3_000, 25_000));
          routed.cluster.faults.heal();
          routed.cluster.runMillis(6_000);
          assertThat(routed.cluster.router.nextHops(RoutedCluster.WEB)).contains(0);
        });
  }

  /** Moves the IPs across the nodes, so that several have connections. */
  private static void spreadConnections(Run run) {
    for (int index = 0; index < run.placed.size; index++) {
      run.cluster.drain(index, true);
      run.talk(1_500);
      run.cluster.drain(index, false);
      run.talk(1_500);
    }
  }

  /** Addresses outlast a crash by 8 s, so the next speaker has settled by then. */
  private static void replaceSpeakers(Run run) {
    if (!run.cluster.fromFiles) {
      return;
    }
    spreadConnections(run);
    for (int round = 0; round < 3; round++) {
      for (int index = 0; index < run.placed.size; index++) {
        if (run.placed.random.nextInt(4) > 0) {
          replaceSpeaker(run, index);
        }
      }
      run.talk(18_000);
      run.expectDelivered();
    }
  }

  private static void replaceSpeaker(Run run, int index) {
    var random = run.placed.random;
    int kind = random.nextInt(3);
    long endNanos = random.nextLong(random.nextBoolean() ? 20 : 3_000) * MS;
    run.cluster.timeline.in(endNanos, () -> end(run.cluster, index, kind));
    run.cluster.timeline.in(endNanos + random.nextLong(1_300, 3_000) * MS, () -> run.start(index));
  }

  private static void end(Cluster cluster, int index, int kind) {
    SimNode node = cluster.nodes.get(index);
    switch (kind) {
      case 0 -> cluster.terminate(index);
      case 1 -> cluster.kill(index);
      default -> {
        cluster.say("restart " + node.name);
        node.drainUntilNanos = cluster.nowNanos() + Handovers.DRAIN_NANOS;
        cluster.step(node, new Event.RestartRequested());
      }
    }
  }

  private static void routed(Consumer<RoutedCluster> history) {
    RoutedCluster.simulate(
        100,
        4,
        5,
        routed -> {
          Cluster cluster = routed.cluster;
          cluster.configuration.connections =
              Map.of(RoutedCluster.WEB, ConnectionRule.of("web-bgp", DRAIN).withReset(true));
          routed.startAll();
          cluster.nodes.forEach(cluster.connections::start);
          cluster.runMillis(500);
          history.accept(routed);
        });
  }

  /** Opens a connection to each host, which then sends by every next hop after each step. */
  private static void connect(RoutedCluster routed, List<Integer> hosts) {
    Cluster cluster = routed.cluster;
    ServiceIp ip = RoutedCluster.WEB;
    List<Connection> all = hosts.stream().map(host -> new Connection(ip, host)).toList();
    cluster.connections.open.addAll(all);
    cluster.afterStep =
        (_, _) -> {
          for (int hop : cluster.router.nextHops(ip)) {
            for (Connection each : all) {
              if (cluster.connections.send(each, hop) == Fate.RESET
                  || !cluster.connections.open.contains(each)) {
                throw new AssertionError(each + " is reset by way of " + hop);
              }
            }
          }
        };
  }
}
