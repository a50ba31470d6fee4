package dev.starling.sim;

import static dev.starling.sim.BalancedCluster.simulate;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.balance.buckets.BalanceStatus.Alone;
import dev.starling.core.connections.balance.buckets.BalanceStatus.LeftOut;
import dev.starling.core.connections.balance.buckets.BucketReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All fit nodes serve a balanced IP, and only a node's own failure breaks its connections. */
class BalanceSimTest {
  private static final long MS = 1_000_000L;

  @Test
  void plannedChangesBreakNothing() {
    simulate(
        100,
        2,
        5,
        run -> {
          run.startAll();
          run.expectServers(run.alive());
          for (int change = 0; change < 10; change++) {
            change(run, run.placed.random.nextInt(run.placed.size));
            run.talk(run.placed.random.nextLong(300, 3_000));
          }
          run.talk(3_000);
          run.expectDelivered();
        });
  }

  private static void change(BalancedCluster run, int index) {
    SimNode node = run.cluster.nodes.get(index);
    boolean last =
        run.cluster.nodes.stream()
            .noneMatch(it -> it != node && it.alive && !it.draining && it.speaker.isSettled());
    if (!node.alive) {
      run.start(index);
      return;
    }
    switch (run.placed.random.nextInt(last ? 4 : 7)) {
      case 0 -> run.cluster.pause(index, 250);
      case 1 -> run.reload(weighted(Map.of(node.name, run.placed.random.nextInt(4))));
      case 2 -> run.reload(null);
      case 3 -> {
        // Without balance, a failing check ends the connections.
        run.reload(Balance.even("web"));
        run.placed.setHealth(index, ServiceHealth.DEMOTED);
        run.talk(2_000);
        run.placed.setHealth(index, ServiceHealth.HEALTHY);
      }
      case 4 -> run.cluster.drain(index, !node.draining);
      case 5 -> {
        run.cluster.terminate(index);
        run.talk(1_500);
      }
      default -> {
        run.restart(index);
        run.talk(1_500);
        run.start(index);
      }
    }
  }

  private static Balance weighted(Map<String, Integer> weights) {
    return new Balance(List.of(new Balance.Group("web", List.of(), false, 1, weights)));
  }

  @Test
  void aPowerCutPausesTheOtherConnectionsForOneFailover() {
    simulate(
        100,
        3,
        5,
        run -> {
          run.startAll();
          int dead = run.any(run.alive());
          run.opensAll = false;
          run.close(dead);
          run.cluster.faults.cut(dead);
          run.cluster.kill(dead);
          run.talk(400);
          run.expectDelivered();
          run.expectServers(run.alive());
          run.opensAll = true;
          run.talk(5_000);
          run.cluster.faults.heal();
          run.start(dead);
          run.talk(6_000);
          run.expectServers(run.alive());
          run.expectDelivered();
        });
  }

  @Test
  void anOwnerThatReturnsClaimsOnlyWithTheBucketsOfAllOthers() {
    simulate(
        200,
        3,
        5,
        run -> {
          run.startAll();
          ServiceIp ip = run.ips.getFirst();
          int owner = run.owner(ip);
          run.cluster.faults.cut(owner);
          boolean boots = run.placed.random.nextBoolean();
          if (boots) {
            run.cluster.kill(owner);
            run.tcp.ask(run.cluster.nodes.get(owner), new KernelRequest.RemoveTable(Set.of()));
          }
          run.cluster.runMillis(5_000);
          List<Integer> others = run.alive().stream().filter(it -> it != owner).toList();
          if (boots) {
            run.start(owner);
            run.cluster.runMillis(run.placed.random.nextBoolean() ? 1 : 3_000);
          }
          run.cluster.faults.heal();
          for (int millis = 0; millis < 5_000 && run.owner(ip) != owner; millis++) {
            run.cluster.runMillis(1);
          }
          // A speaker that has lived through the partition does not wait for the kernel.
          run.cluster.runMillis(boots ? 0 : 100);
          assertThat(run.tcp.buckets.shares(ip, run.owner(ip)).keySet()).containsAll(others);
          run.cluster.runMillis(3_000);
          run.expectServers(run.alive());
        });
  }

  @Test
  void aRestartOfAnySpeakersMovesNoBucket() {
    simulate(
        100,
        2,
        5,
        run -> {
          run.startAll();
          // Some connections then depend on the ring.
          run.reload(weighted(Map.of("n1", 5)));
          run.talk(200);
          Map<Integer, Integer> shares = run.tcp.buckets.shares(run.ips.getFirst(), 0);
          Set<BalancedCluster.Flow> before = Set.copyOf(run.flows);
          boolean together = run.placed.random.nextBoolean();
          for (int index : run.alive()) {
            long endNanos = run.placed.random.nextLong(50) * MS;
            boolean crash = !together && run.placed.random.nextBoolean();
            run.cluster.timeline.in(
                endNanos, crash ? () -> run.cluster.kill(index) : () -> run.restart(index));
            run.cluster.timeline.in(
                run.placed.random.nextLong(1_400, 3_000) * MS, () -> run.start(index));
            run.talk(together ? 1 : 6_000);
          }
          run.talk(15_000);
          assertThat(run.flows).isEqualTo(before);
          assertThat(run.tcp.buckets.shares(run.ips.getFirst(), 0)).isEqualTo(shares);
          run.expectDelivered();
        });
  }

  @Test
  void aNodeGetsFlowsOnlyWhileItsPathPasses() {
    simulate(
        200,
        3,
        5,
        run -> {
          run.startAll();
          List<Integer> rest = new ArrayList<>(run.alive());
          List<Integer> owners = run.ips.stream().map(run::owner).toList();
          int guarded = run.any(rest.stream().filter(it -> !owners.contains(it)).toList());
          rest.remove(Integer.valueOf(guarded));
          run.tcp.paths.guarded.add(guarded);
          run.cluster.runMillis(10_000);
          run.expectServers(rest);
          assertThat(run.status().leftOut())
              .containsExactly(Map.entry(SimNode.nameOf(guarded), LeftOut.PATH_FAILED));

          run.tcp.paths.guarded.clear();
          run.cluster.runMillis(11_000);
          run.expectServers(run.alive());
        });
  }

  @Test
  void behindASwitchThatDropsForwardedPacketsNoFlowEverLeavesTheOwner() {
    simulate(
        200,
        2,
        4,
        run -> {
          IntStream.range(0, run.placed.size).forEach(run.tcp.paths.guarded::add);
          IntStream.range(0, run.placed.size).forEach(run::start);
          for (int round = 0; round < 150; round++) {
            run.cluster.runMillis(100);
            assertThat(run.alive())
                .allMatch(it -> run.tcp.buckets.hostOf(run.ips.getFirst(), 0, it) == it);
          }
          assertThat(run.status().alone()).isEqualTo(Alone.NO_OTHER_NODE);
          assertThat(run.status().leftOut().values()).containsOnly(LeftOut.PATH_FAILED);
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {2_000, 6_500})
  void anOwnerThatBootsSlowlyClaimsOnlyWithItsTables(long surveyMillis) {
    simulate(
        200,
        3,
        5,
        run -> {
          run.startAll();
          ServiceIp ip = run.ips.getFirst();
          int owner = run.owner(ip);
          run.cluster.faults.cut(owner);
          run.cluster.kill(owner);
          run.tcp.ask(run.cluster.nodes.get(owner), new KernelRequest.RemoveTable(Set.of()));
          run.cluster.runMillis(5_000);
          List<Integer> others = run.alive();
          run.cluster.faults.heal();
          run.tcp.surveyMillis = surveyMillis;
          run.start(owner);
          for (int millis = 0; millis < 10_000 && run.owner(ip) != owner; millis++) {
            run.cluster.runMillis(1);
          }
          assertThat(run.tcp.buckets.shares(ip, owner).keySet()).containsAll(others);
        });
  }

  @Test
  void aNodeWithoutNfTablesOrAReturnRouteGetsNoFlows() {
    simulate(
        200,
        4,
        5,
        run -> {
          run.placed.prefer.replaceAll(_ -> List.of("n1"));
          run.placed.failback = Duration.ZERO;
          run.tcp.unable.add(1);
          run.startAll();
          var routed =
              new Event.KernelReported(
                  new BucketReport.ReturnRoutes(/* ipv4= */ true, /* ipv6= */ true));
          run.cluster.nodes.stream()
              .filter(it -> it.index != 2)
              .forEach(it -> run.cluster.step(it, routed));
          run.talk(11_000);
          run.expectServers(run.alive().stream().filter(it -> it != 1 && it != 2).toList());
          assertThat(run.status().leftOut())
              .isEqualTo(Map.of("n2", LeftOut.CANNOT_FORWARD, "n3", LeftOut.NO_RETURN_ROUTE));
          assertThat(problems(run)).contains("balance_no_return_route", "connections_peer_unable");
        });
  }

  @Test
  void anOwnerWhoseKernelRefusesTheTablesServesAloneAndBreaksNothing() {
    simulate(
        200,
        2,
        5,
        run -> {
          run.placed.prefer.replaceAll(_ -> List.of("n1"));
          run.placed.failback = Duration.ZERO;
          run.startAll();
          run.tcp.buckets.refuse(0);
          run.talk(11_000);
          run.expectServers(List.of(0));
          assertThat(run.status().alone()).isEqualTo(Alone.RULES_REFUSED);
          run.expectDelivered();

          run.tcp.buckets.accept(run.cluster.nodes.getFirst());
          run.talk(100);
          run.expectServers(run.alive());
          assertThat(run.status().alone()).isNull();
          run.expectDelivered();
        });
  }

  @Test
  void aChangeOfTheSharesSweepsConntrackAndOpensASearchOfAllNodesForTheIdleTime() {
    simulate(
        200,
        2,
        5,
        run -> {
          run.startAll();
          run.tcp.buckets.deletedClosed.clear();
          int heavier = run.any(run.alive());
          run.reload(weighted(Map.of(SimNode.nameOf(heavier), 3)));
          run.talk(11_000);
          ServiceIp ip = run.ips.getFirst();
          for (int host : run.alive()) {
            assertThat(run.tcp.buckets.deletedClosed.get(host)).hasSameElementsAs(run.ips);
            assertThat(run.tcp.buckets.searchedFrom(host, ip))
                .containsExactlyInAnyOrderElementsOf(run.alive())
                .endsWith(host);
          }
          if (run.alive().size() == 2) {
            run.talk(125_000);
            assertThat(run.tcp.buckets.searchedFrom(heavier, ip)).isEmpty();
          }
        });
  }

  private static List<String> problems(BalancedCluster run) {
    SimNode owner = run.cluster.nodes.get(run.owner(run.ips.getFirst()));
    return owner.speaker.diagnosis().linkProblems().stream().map(Problem::cause).toList();
  }

  @Test
  void aCheckThatFailsEverywhereOrOnOneNodeBreaksNothing() {
    simulate(
        200,
        2,
        4,
        run -> {
          if (!run.cluster.fromFiles) {
            return;
          }
          run.startAll();
          for (ServiceHealth health : List.of(ServiceHealth.DEMOTED, ServiceHealth.HEALTHY)) {
            for (int index : run.alive()) {
              run.placed.setHealth(index, health);
              run.talk(run.placed.random.nextLong(1, 1_500));
            }
            run.talk(12_000);
            assertThat(run.status().leftOut())
                .doesNotContainKey(SimNode.nameOf(run.owner(run.ips.getFirst())));
          }
          run.expectDelivered();

          int sick = run.any(run.alive());
          run.placed.setHealth(sick, ServiceHealth.DEMOTED);
          run.talk(40);
          run.expectServers(run.alive().stream().filter(it -> it != sick).toList());
          run.talk(13_000);
          run.expectDelivered();
        });
  }

  @Test
  void aNodeWhoseServerIsDeadSoonSendsItsOwnProgramsToTheOthers() {
    simulate(
        200,
        2,
        4,
        run -> {
          if (!run.cluster.fromFiles) {
            return;
          }
          run.startAll();
          int dead = run.any(run.alive());
          run.close(dead);
          run.placed.setHealth(dead, ServiceHealth.DEMOTED);
          run.cluster.runMillis(2_800);
          assertThat(run.cluster.addresses.has(dead, run.ips.getFirst())).isFalse();
          run.expectDelivered();
        });
  }

  @Test
  @Tag("exhaustive")
  void sixteenOfTwentyNodesServeThroughDrainsAndRollingRestarts() {
    simulate(
        2_000,
        20,
        20,
        run -> {
          run.startAll();
          ServiceIp ip = run.ips.getFirst();
          List<Integer> first = List.copyOf(run.tcp.buckets.shares(ip, run.owner(ip)).keySet());
          assertThat(first).hasSize(Balance.NODES_MAX);
          int drained = run.any(first);
          run.cluster.drain(drained, true);
          run.talk(2_000);
          assertThat(run.tcp.buckets.shares(ip, run.owner(ip)).keySet())
              .hasSize(Balance.NODES_MAX)
              .doesNotContain(drained)
              .containsAll(first.stream().filter(it -> it != drained).toList());
          for (int index : List.of(run.any(first), drained)) {
            run.restart(index);
            run.talk(1_400);
            run.start(index);
            run.talk(1_200);
          }
          run.talk(2_000);
          run.expectDelivered();
        });
  }
}
