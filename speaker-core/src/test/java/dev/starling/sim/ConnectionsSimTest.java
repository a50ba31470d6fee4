package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.sim.SimConnections.Connection;
import dev.starling.sim.SimConnections.Fate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The setting {@code connections}, with placement, addresses, restarts, stalls and BGP. */
class ConnectionsSimTest {
  static final Duration DRAIN = Duration.ofMinutes(5);

  @Test
  void noPlannedMoveBreaksAConnection() {
    simulate(
        DRAIN,
        run -> {
          for (int round = 0; round < 8; round++) {
            run.change(run.placed.random.nextInt(run.placed.size));
            run.talk(run.placed.random.nextLong(2_500, 5_000));
            run.expectDelivered();
          }
          run.cluster.nodes.stream()
              .filter(node -> !node.alive)
              .toList()
              .forEach(node -> run.start(node.index));
          run.talk(12_000);
          run.tcp.open.clear();
          run.cluster.runMillis(8_000);
          assertThat(run.tcp.anyForwards()).isFalse();
        });
  }

  @Test
  void aSlowKernelDelaysAPlannedMoveAndBreaksNoConnection() {
    simulate(
        DRAIN,
        run -> {
          run.tcp.applyNanos = 600_000_000L;
          run.drainOwner();
          run.talk(2_000);
          assertThat(run.tcp.neighbours.get(run.first.ip())).isNotEqualTo(run.owner);
          run.cluster.drain(run.owner, false);
          run.talk(5_000);
          run.expectDelivered();
        });
  }

  @Test
  void aSuccessorGetsTheAddressOnlyAfterTheRuleThatItsOwnClientsNeed() {
    simulate(
        DRAIN,
        run -> {
          run.cluster.configuration.addresses = Map.of("web", AddressMode.OWNER);
          run.cluster.nodes.forEach(each -> run.placed.reload(each.index));
          run.talk(2_000);
          ServiceIp ip = run.first.ip();
          run.tcp.applyNanos = 600_000_000L;
          run.cluster.drain(run.owner, true);
          for (int millis = 0; millis < 2_000; millis += 5) {
            run.talk(5);
            assertThat(run.cluster.nodes)
                .filteredOn(it -> it.index != run.owner && run.cluster.addresses.has(it.index, ip))
                .allMatch(it -> run.tcp.forwards(it.index, ip), "has the rule");
          }
          int successor = Objects.requireNonNull(run.tcp.neighbours.get(ip));
          assertThat(successor).isNotEqualTo(run.owner);
          assertThat(run.cluster.addresses.has(successor, ip)).isTrue();
        });
  }

  @Test
  void aStuckKernelDoesNotHoldAFailoverUp() {
    simulate(
        DRAIN,
        run -> {
          run.tcp.applyNanos = 3_600_000_000_000L;
          run.cluster.faults.cut(run.owner);
          run.cluster.kill(run.owner);
          run.cluster.runMillis(700);
          assertThat(run.tcp.neighbours.get(run.first.ip())).isNotEqualTo(run.owner);
        });
  }

  @Test
  void aSpeakerThatStartsClaimsNothingBeforeItCanForward() {
    simulate(
        DRAIN,
        run -> {
          run.cluster.terminate(run.owner);
          run.talk(3_000);
          run.placed.start(run.owner);
          run.talk(4_000);
          run.tcp.start(run.cluster.nodes.get(run.owner));
          run.talk(5_000);
          run.expectDelivered();
        });
  }

  @Test
  void aPortThatPassesNothingForAMomentBreaksNoConnection() {
    Consumer<Run> history =
        run -> {
          run.cluster.faults.cut(run.owner);
          run.talk(run.placed.random.nextLong(300, 1_900));
          run.cluster.faults.heal();
          run.talk(12_000);
          run.expectDelivered();
        };
    simulate(DRAIN, history);
    // The old owner of this pair claims again before the merge.
    PlacedCluster.run(59, 2, it -> history.accept(new Run(it, DRAIN)));
    // This one claims while its kernel has an outdated rule.
    PlacedCluster.run(81, 2, it -> history.accept(new Run(it, DRAIN)));
    // This one has claimed, and gets the merged view before the reports.
    PlacedCluster.run(88, 2, it -> history.accept(new Run(it, DRAIN)));
  }

  /** The new owner passes packets on to a host that answers, although its speaker is not heard. */
  @Test
  void anOwnerWhosePortReturnsBeforeItsDatagramsGoesOnDraining() {
    simulate(
        DRAIN,
        run -> {
          run.cluster.faults.cut(run.owner);
          run.talk(1_100);
          run.cluster.faults.heal();
          run.cluster.faults.part(run.owner, 1);
          run.talk(5_000);
          run.cluster.faults.heal();
          run.talk(12_000);
          run.expectDelivered();
        });
  }

  @Test
  void theClientsOfADeadHostAreWokenAfterTwoSecondsAndNoOthers() {
    simulate(
        DRAIN,
        run -> {
          if (run.placed.random.nextBoolean()) {
            run.drainOwner();
          }
          List<Connection> lost =
              run.tcp.open.stream().filter(it -> it.host() == run.owner).toList();
          run.cluster.faults.cut(run.owner);
          run.cluster.kill(run.owner);
          run.talk(2_000);
          run.cluster.runMillis(700);
          assertThat(run.tcp.woken).isNotEmpty().hasSameElementsAs(lost);
          run.expectDelivered();
        });
  }

  @Test
  void aDrainEndsAtItsTimeAndWakesTheClients() {
    simulate(
        Duration.ofSeconds(6),
        run -> {
          run.drainOwner();
          run.talk(4_500);
          run.cluster.runMillis(4_000);
          assertThat(run.tcp.woken).contains(run.first);
          var status = run.cluster.nodes.get(run.owner).speaker.diagnosis().connections();
          assertThat(Objects.requireNonNull(status.coverage()).brokenConnections())
              .isEqualTo(run.tcp.woken.size());
          assertThat(run.tcp.anyForwards()).isFalse();
          assertThat(run.cluster.addresses.has(run.owner, run.first.ip())).isFalse();
        });
  }

  @Test
  void aServerMayStopGracefullyDuringADrain() {
    simulate(
        DRAIN,
        run -> {
          run.drainOwner();
          run.placed.setHealth(run.owner, ServiceHealth.DEMOTED);
          run.talk(12_000);
          run.expectDelivered();
        });
  }

  @Test
  void aMinorCheckThatFailsEndsNoDrain() {
    simulate(
        DRAIN,
        run -> {
          run.drainOwner();
          var failure = new Event.HealthChanged("web", ServiceHealth.DEMOTED, 15, 0, 0);
          run.cluster.step(run.cluster.nodes.get(run.owner), failure);
          run.talk(5_000);
          run.expectDelivered();
        });
  }

  @Test
  void aDrainEndsEarlyIfTheNextOwnerCannotForward() {
    simulate(
        DRAIN,
        run -> {
          SimNode owner = run.cluster.nodes.get(run.owner);
          run.cluster.nodes.stream()
              .filter(node -> node.index != run.owner)
              .forEach(
                  node ->
                      run.cluster.step(node, new Event.KernelReported(KernelReport.Support.NONE)));
          run.cluster.drain(run.owner, true);
          run.cluster.runMillis(4_000);
          run.placed.agreedOwners();
          assertThat(owner.speaker.diagnosis().connections().draining()).isEmpty();
          run.cluster.runMillis(7_000);
          assertThat(owner.speaker.diagnosis().problems())
              .extracting(Problem::cause)
              .contains("connections_peer_unable");
        });
  }

  @Test
  void aNodeThatDropsTheSettingGetsNoMorePackets() {
    simulate(
        DRAIN,
        run -> {
          run.drainOwner();
          run.cluster.configuration.connections = Map.of();
          run.placed.reload(run.owner);
          run.cluster.runMillis(100);
          assertThat(run.send(run.first)).isEqualTo(Fate.RESET);
        });
  }

  @Test
  void anOwnerThatStaysCutOffEndsItsDrain() {
    simulate(
        DRAIN,
        run -> {
          run.cluster.faults.cut(run.owner);
          run.cluster.runMillis(6_000);
          assertThat(run.cluster.nodes.get(run.owner).speaker.draining()).isEmpty();
        });
  }

  @Test
  void aHostThatAnswersAgainIsSparedAndGetsItsPackets() {
    simulate(
        DRAIN,
        run -> {
          run.cluster.terminate(run.owner);
          run.talk(3_000);
          run.cluster.faults.cut(run.owner);
          run.cluster.runMillis(2_500);
          run.cluster.faults.heal();
          run.cluster.runMillis(15_000);
          assertThat(run.tcp.spared).containsExactly(SimNode.nameOf(run.owner));
          assertThat(run.send(run.first)).isEqualTo(Fate.DELIVERED);
        });
  }

  @Test
  void aSuccessorOnAnotherSegmentIsNamedBeforeTheMove() {
    simulate(
        DRAIN,
        run -> {
          SimNode owner = run.cluster.nodes.get(run.owner);
          var card = List.of(new LinkAddress(ServiceIp.of("203.0.113.1"), 24));
          var support =
              new KernelReport.Support(
                  /* forwards= */ true,
                  /* resets= */ true,
                  new TreeMap<>(Map.of(SimNode.LINK, card)));
          run.cluster.step(owner, new Event.KernelReported(support));
          run.cluster.runMillis(100);
          assertThat(owner.speaker.diagnosis().problems())
              .extracting(Problem::cause)
              .contains("connections_no_segment");
        });
  }

  @Test
  void aRouteWaitsForItsRule() {
    RoutedCluster.simulate(
        500,
        3,
        3,
        routed -> {
          Cluster cluster = routed.cluster;
          var open = new Connection(RoutedCluster.WEB, 2);
          cluster.configuration.connections =
              Map.of(open.ip(), ConnectionRule.of("web-bgp", DRAIN).withReset(true));
          routed.startAll();
          cluster.nodes.forEach(cluster.connections::start);
          cluster.drain(1, true);
          cluster.runMillis(8_000);
          cluster.connections.applyNanos = 700_000_000L;
          cluster.drain(1, false);
          for (int i = 0; i < 400; i++) {
            cluster.runMillis(10);
            assertThat(cluster.router.nextHops(open.ip()))
                .allMatch(hop -> cluster.connections.send(open, hop) == Fate.DELIVERED);
          }
          assertThat(cluster.router.nextHops(open.ip())).contains(1);
        });
  }

  @Test
  void aStopThatForwardsForNoOtherHostRemovesTheTableAndStillDrains() {
    simulate(
        DRAIN,
        run -> {
          run.cluster.terminate(run.owner);
          run.talk(3_000);
          assertThat(run.tcp.hasTable(run.owner)).isFalse();
          run.expectDelivered();
        });
  }

  @Test
  void aStopDuringAnotherHostsDrainKeepsItsRulesForClientsThatSwitchLate() {
    simulate(
        DRAIN,
        run -> {
          run.drainOwner();
          int heir = Objects.requireNonNull(run.tcp.neighbours.get(run.first.ip()));
          run.cluster.terminate(heir);
          run.cluster.runMillis(3_000);
          assertThat(run.tcp.send(run.first, heir)).isEqualTo(Fate.DELIVERED);
        });
  }

  @Test
  void aRestartKeepsTheTable() {
    simulate(
        DRAIN,
        run -> {
          SimNode node = run.cluster.nodes.get(run.owner);
          node.drainUntilNanos = run.cluster.nowNanos() + Handovers.DRAIN_NANOS;
          run.cluster.step(node, new Event.RestartRequested());
          run.talk(1_500);
          assertThat(node.alive).isFalse();
          assertThat(run.tcp.hasTable(run.owner)).isTrue();
        });
  }

  @Test
  void theRulesOfDeadSpeakersExpireWithTheDrain() {
    simulate(
        DRAIN,
        run -> {
          run.drainOwner();
          run.cluster.nodes.forEach(node -> run.cluster.kill(node.index));
          run.cluster.runMillis(DRAIN.toMillis() - 2_000);
          assertThat(run.tcp.anyForwards()).isTrue();
          run.cluster.runMillis(2_100);
          assertThat(run.tcp.anyForwards()).isFalse();
        });
  }

  @Test
  void everyNextHopOfARouterReachesEveryConnection() {
    RoutedCluster.simulate(
        100,
        3,
        5,
        routed -> {
          Cluster cluster = routed.cluster;
          ServiceIp ip = RoutedCluster.WEB;
          cluster.configuration.connections =
              Map.of(ip, ConnectionRule.of("web-bgp", DRAIN).withReset(true));
          routed.startAll();
          cluster.nodes.forEach(cluster.connections::start);
          cluster.runMillis(100);
          routed.all().forEach(host -> cluster.connections.open.add(new Connection(ip, host)));
          cluster.afterStep =
              (_, _) ->
                  cluster.connections.open.forEach(
                      it ->
                          cluster
                              .router
                              .nextHops(ip)
                              .forEach(
                                  hop ->
                                      assertThat(cluster.connections.send(it, hop))
                                          .as("%s by %d", it, hop)
                                          .isEqualTo(Fate.DELIVERED)));
          for (int round = 0; round < 6; round++) {
            SimNode node = cluster.nodes.get(routed.random.nextInt(1, routed.size));
            if (!node.alive) {
              routed.start(node.index);
              cluster.connections.start(cluster.nodes.get(node.index));
            } else if (routed.random.nextBoolean()) {
              cluster.terminate(node.index);
            } else {
              cluster.drain(node.index, !node.draining);
            }
            cluster.runMillis(4_000);
            assertThat(routed.all()).allMatch(host -> cluster.addresses.has(host, ip));
          }
        });
  }

  @Test
  void aNodeWhoseDrainEndsStaysInTheRingOfAHostWithoutASpeaker() {
    RoutedCluster.simulate(
        500,
        3,
        3,
        routed -> {
          Cluster cluster = routed.cluster;
          var open = new Connection(RoutedCluster.WEB, 2);
          cluster.configuration.connections =
              Map.of(open.ip(), ConnectionRule.of("web-bgp", DRAIN).withReset(true));
          routed.startAll();
          cluster.nodes.forEach(cluster.connections::start);
          cluster.runMillis(100);
          cluster.drain(1, true);
          cluster.runMillis(3_000);
          cluster.kill(0);
          cluster.runMillis(3_500);
          assertThat(cluster.nodes.get(1).speaker.draining()).isEmpty();
          assertThat(cluster.connections.send(open, 0)).isEqualTo(Fate.DELIVERED);
        });
  }

  static void simulate(Duration drain, Consumer<Run> history) {
    assertThat(
            Histories.firstFailure(
                Seeds.share(100),
                seed -> PlacedCluster.run(seed, 2, it -> history.accept(new Run(it, drain)))))
        .isEmpty();
  }

  /** A settled cluster, whose clients connect to each host that announces an IP. */
  static final class Run {
    final PlacedCluster placed;
    final Cluster cluster;
    final SimConnections tcp;
    final List<ServiceIp> ips;
    final int owner;
    final Connection first;

    Run(PlacedCluster placed, Duration drain) {
      this(placed, drain, /* alwaysUnique= */ false);
    }

    Run(PlacedCluster placed, Duration drain, boolean alwaysUnique) {
      this.placed = placed;
      cluster = placed.cluster;
      tcp = cluster.connections;
      tcp.hasFolder = cluster.fromFiles;
      ips = cluster.ips.subList(0, 3);
      cluster.stallNanos = 3_000_000_000L;
      cluster.graceNanos = placed.random.nextInt(2) * 10_000_000_000L;
      cluster.configuration.unique = placed.random.nextBoolean() || alwaysUnique;
      cluster.configuration.addresses =
          placed.random.nextBoolean() ? Map.of("web", AddressMode.OWNER) : Map.of();
      cluster.configuration.connections =
          ips.stream()
              .collect(
                  Collectors.toMap(ip -> ip, _ -> ConnectionRule.of("web", drain).withReset(true)));
      for (int i = 0; i < placed.size; i++) {
        start(i);
      }
      cluster.runMillis(12_000);
      talk(1);
      first = tcp.open.iterator().next();
      owner = first.host();
    }

    void start(int index) {
      placed.start(index);
      tcp.start(cluster.nodes.get(index));
    }

    void drainOwner() {
      cluster.drain(owner, true);
      talk(1_000);
    }

    void change(int index) {
      SimNode node = cluster.nodes.get(index);
      boolean last =
          cluster.nodes.stream()
              .noneMatch(
                  it -> it.index != index && it.alive && !it.draining && it.speaker.isSettled());
      if (!node.alive) {
        start(index);
        return;
      }
      switch (placed.random.nextInt(last ? 2 : 5)) {
        case 0 -> cluster.pause(index, 1_500);
        case 1 -> {
          Collections.fill(placed.prefer, placed.someNodes());
          cluster.nodes.forEach(each -> placed.reload(each.index));
        }
        case 2 -> cluster.drain(index, !node.draining);
        case 3 -> cluster.terminate(index);
        default -> {
          cluster.say("restart " + node.name);
          node.drainUntilNanos = cluster.nowNanos() + Handovers.DRAIN_NANOS;
          cluster.step(node, new Event.RestartRequested());
          talk(1_500);
          start(index);
        }
      }
    }

    Fate send(Connection connection) {
      return tcp.send(connection, Objects.requireNonNull(tcp.neighbours.get(connection.ip())));
    }

    /** Every connection sends a packet after each step of any speaker. */
    void talk(long millis) {
      cluster.afterStep = (_, _) -> exchange();
      cluster.runMillis(millis);
      exchange();
      cluster.afterStep = (_, _) -> {};
      assertThat(tcp.woken).isEmpty();
    }

    private void exchange() {
      ips.forEach(
          ip -> tcp.open.add(new Connection(ip, Objects.requireNonNull(tcp.neighbours.get(ip)))));
      for (Connection each : tcp.open) {
        if (send(each) == Fate.RESET) {
          throw new AssertionError(each + " is reset");
        }
      }
    }

    void expectDelivered() {
      assertThat(tcp.open)
          .allMatch(it -> send(it) == Fate.DELIVERED, "delivered")
          .allMatch(
              it ->
                  cluster.configuration.addresses.isEmpty()
                      || cluster.addresses.has(it.host(), it.ip()),
              "has the address");
    }
  }
}
