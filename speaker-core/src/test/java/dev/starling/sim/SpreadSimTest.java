package dev.starling.sim;

import static dev.starling.sim.SpreadCluster.CALM_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The promises of {@code spread: even} in random histories. */
class SpreadSimTest {
  private static void simulate(int sizeMin, Consumer<SpreadCluster> history) {
    assertThat(
            Histories.firstFailure(
                Seeds.share(100), seed -> SpreadCluster.run(seed, sizeMin, history)))
        .isEmpty();
  }

  @Test
  void aFailureMovesOnlyThatNodesIpsAndItsReturnAsFewAsPossible() {
    simulate(
        2,
        spread -> {
          spread.failback =
              List.of(Duration.ZERO, Duration.ofSeconds(6), Preference.NEVER)
                  .get(spread.random.nextInt(3));
          spread.start();
          spread.cluster.runMillis(2_000);
          spread.assertEven();
          int index = spread.random.nextInt(spread.size);
          List<ServiceIp> own = spread.ipsOf(index);
          boolean drains = spread.random.nextBoolean();
          if (drains) {
            spread.cluster.drain(index, true);
          } else {
            spread.cluster.kill(index);
          }
          assertThat(spread.movesWithin(1_200)).containsExactlyInAnyOrderElementsOf(own);
          spread.assertEven();
          assertThat(spread.movesWithin(CALM_MILLIS)).isEmpty();

          if (drains) {
            spread.cluster.drain(index, false);
          } else {
            spread.cluster.start(index);
          }
          assertThat(spread.movesWithin(spread.failback.isZero() ? 3_000 : 6_000)).isEmpty();
          boolean never = spread.failback.equals(Preference.NEVER);
          assertThat(spread.movesWithin(CALM_MILLIS))
              .hasSize(never ? 0 : spread.services.size() / spread.size)
              .isSubsetOf(own);
          spread.assertQuiet();
        });
  }

  @Test
  void aNewServiceMovesNoOtherIpThoughEachNodeSeesItAtAnotherTime() {
    simulate(
        2,
        spread -> {
          spread.start();
          for (int round = 0; round < 4; round++) {
            ServicePlan added = spread.add(spread.random.nextBoolean() ? null : someNodes(spread));
            spread.publish(2_000);
            // Only the host whose file has the IP first can serve it at once.
            assertThat(spread.movesWithin(2_000 + CALM_MILLIS))
                .isSubsetOf(added.ips())
                .hasSizeLessThan(spread.cluster.fromFiles ? 2 : 1);
            spread.assertEven();
          }
          spread.assertQuiet();
          for (SimNode node :
              spread.cluster.fromFiles ? List.<SimNode>of() : spread.cluster.nodes) {
            assertThat(node.speaker.status(0, spread.cluster.nowNanos()).get().failovers())
                .as("a failover from a node that never had the IP")
                .allMatch(flight -> flight.from().isEmpty());
          }
        });
  }

  private static SortedSet<String> someNodes(SpreadCluster spread) {
    return spread
        .random
        .ints(2, 0, spread.size)
        .mapToObj(SimNode::nameOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void aNodeWithACandidacyOfItsOwnGetsIpsBack() {
    simulate(
        3,
        spread -> {
          spread.add(new TreeSet<>(List.of("n2", "n3")));
          IntStream.range(0, spread.size).forEach(_ -> spread.add(null));
          spread.start();
          spread.cluster.drain(0, true);
          spread.cluster.runMillis(3_000);
          spread.cluster.drain(0, false);
          spread.cluster.runMillis(CALM_MILLIS);
          assertThat(spread.ipsOf(0)).hasSize(spread.services.size() / spread.size);
        });
  }

  @Test
  void healthAndPreferComeFirst() {
    simulate(
        2,
        spread -> {
          spread.cluster.fromFiles = true;
          List<ServicePlan> pinned = Stream.generate(() -> spread.add(null)).limit(8).toList();
          var rule = new Preference(List.of("n1"), null);
          pinned.forEach(
              it ->
                  spread.rules.put(
                      it.name(),
                      new ServiceRule(rule, it.ips().getFirst(), ServiceHealth.DEMOTED)));
          spread.cluster.timeline.in(
              1_000_000,
              () ->
                  spread.cluster.nodes.forEach(
                      node ->
                          pinned.forEach(
                              it ->
                                  spread.cluster.step(
                                      node,
                                      new Event.HealthChanged(
                                          it.name(),
                                          ServiceHealth.HEALTHY,
                                          ServiceHealth.FULL_WEIGHT,
                                          0,
                                          0)))));
          spread.start();
          assertThat(pinned.stream().map(spread::owner)).containsOnly("n1");

          ServicePlan sick = pinned.getFirst();
          for (ServiceHealth health : List.of(ServiceHealth.DEMOTED, ServiceHealth.HEALTHY)) {
            spread.cluster.step(
                spread.cluster.nodes.getFirst(),
                new Event.HealthChanged(sick.name(), health, ServiceHealth.FULL_WEIGHT, 0, 0));
            assertThat(spread.movesWithin(100)).containsExactly(sick.ips().getFirst());
          }
        });
  }

  @Test
  void aRollingRestartMovesNothing() {
    simulate(
        2,
        spread -> {
          spread.cluster.graceNanos = 30_000_000_000L;
          spread.start();
          for (int i = 0; i < spread.size; i++) {
            spread.cluster.step(spread.cluster.nodes.get(i), new Event.RestartRequested());
            spread.cluster.runMillis(spread.random.nextLong(1_500, 6_000));
            spread.cluster.start(i);
            spread.cluster.runMillis(3_000);
          }
          assertThat(spread.movesWithin(CALM_MILLIS)).isEmpty();
          spread.assertEven();
        });
  }

  @Test
  void aRestartedSpeakerThatHearsItsPeersLateKeepsItsIps() {
    simulate(
        2,
        spread -> {
          Cluster cluster = spread.cluster;
          cluster.graceNanos = 30_000_000_000L;
          spread.start();
          cluster.step(cluster.nodes.getFirst(), new Event.RestartRequested());
          cluster.runMillis(2_000);
          cluster.start(0);
          SimNode slow = cluster.nodes.getFirst();
          // Its loop is starved: it has the view, and gets the descriptions long after.
          slow.deafUntilNanos =
              cluster.nowNanos() + spread.random.nextLong(2_000_000_000L, 5_000_000_000L);
          assertThat(spread.movesWithin(2 * CALM_MILLIS)).isEmpty();
          spread.assertEven();
        });
  }

  @Test
  void theOwnersOutlastAnOutageOfTheWholeNetwork() {
    simulate(
        2,
        spread -> {
          spread.start();
          spread.strict = false;
          List<String> before = spread.services.stream().map(spread::owner).toList();
          IntStream.range(0, spread.size).forEach(spread.cluster.faults::cut);
          spread.cluster.runMillis(spread.random.nextLong(1_000, 8_000));
          spread.cluster.say("heal");
          spread.cluster.faults.heal();
          Set<Integer> sizes = new HashSet<>(List.of(1, spread.size));
          spread.cluster.afterStep =
              spread.cluster.afterStep.andThen(
                  (node, _) -> sizes.add(Objects.requireNonNull(node.view).members().size()));
          spread.cluster.runMillis(2 * CALM_MILLIS);
          spread.assertEven();
          // A part of the nodes that merges first rightly takes the IPs of the rest.
          if (sizes.size() == 2) {
            assertThat(spread.services.stream().map(spread::owner)).isEqualTo(before);
          }
        });
  }

  @Test
  void theSpreadWaitsForAllMembersAndSaysSo() {
    simulate(
        3,
        spread -> {
          spread.start();
          Cluster cluster = spread.cluster;

          cluster.kill(0);
          cluster.runMillis(2_500);
          spread.withoutSetting.add(0);
          cluster.start(0);

          cluster.runMillis(CALM_MILLIS);
          assertThat(cluster.nodes.getLast().speaker.diagnosis().problems())
              .singleElement()
              .asString()
              .contains("spread_waiting", "missing on n1");
          List<String> names = cluster.nodes.stream().map(node -> node.name).toList();
          for (ServicePlan service : spread.services) {
            assertThat(spread.owner(service))
                .isEqualTo(Rendezvous.order(service.ips().getFirst(), names).getFirst());
          }

          cluster.kill(0);
          cluster.runMillis(500);
          spread.withoutSetting.clear();
          cluster.start(0);
          cluster.runMillis(2 * CALM_MILLIS);
          spread.assertEven();
          cluster.nodes.forEach(node -> assertThat(node.speaker.diagnosis().problems()).isEmpty());
        });
  }

  @Test
  void turningItOnMovesAsFewIpsAsPossible() {
    simulate(
        2,
        spread -> {
          IntStream.range(0, spread.size).forEach(spread.withoutSetting::add);
          spread.start();
          int[] loads =
              IntStream.range(0, spread.size).map(i -> spread.ipsOf(i).size()).sorted().toArray();
          int needed =
              IntStream.range(0, spread.size)
                  .map(i -> Math.max(0, loads[i] - (spread.services.size() + i) / spread.size))
                  .sum();
          spread.withoutSetting.clear();
          spread.publish(2_000);
          assertThat(spread.movesWithin(2 * CALM_MILLIS)).hasSize(needed);
          spread.assertEven();
        });
  }

  @Test
  void turningItOffInterruptsOnlyTheIpsThatMove() {
    simulate(
        2,
        spread -> {
          spread.start();
          List<String> names = spread.cluster.nodes.stream().map(node -> node.name).toList();
          Map<ServiceIp, String> staying = new HashMap<>();
          for (ServicePlan service : spread.services) {
            ServiceIp ip = service.ips().getFirst();
            if (Rendezvous.order(ip, names).getFirst().equals(spread.owner(service))) {
              staying.put(ip, spread.owner(service));
            }
          }
          spread.cluster.afterStep =
              spread.cluster.afterStep.andThen(
                  (node, _) ->
                      assertThat(Objects.requireNonNull(node.speaker.owners()).byIp().entrySet())
                          .containsAll(
                              staying.entrySet().stream()
                                  .filter(it -> it.getValue().equals(node.name))
                                  .toList()));
          // A reload is make-before-break.
          spread.strict = false;
          IntStream.range(0, spread.size).forEach(spread.withoutSetting::add);
          spread.publish(4_000);
          assertThat(spread.movesWithin(CALM_MILLIS))
              .hasSize(spread.services.size() - staying.size());
        });
  }

  @Test
  void overlappingChangesNeverGiveAnIpTwoOwners() {
    simulate(3, spread -> overlap(spread, 5));
  }

  @Test
  void theSpreadIsEvenAgainAfterPartitionsAndStalls() {
    simulate(
        2,
        spread -> {
          spread.strict = false;
          spread.cluster.stallNanos = spread.random.nextInt(2) * 3_000_000_000L;
          overlap(spread, 8);
        });
  }

  private static void overlap(SpreadCluster spread, int kinds) {
    // Files that are edited at once may overlap for a moment by design: make-before-break.
    spread.strict &= !spread.cluster.fromFiles;
    spread.start();
    Cluster cluster = spread.cluster;
    for (int round = 0; round < 10; round++) {
      change(
          spread,
          spread.random.nextInt(kinds),
          cluster.nodes.get(spread.random.nextInt(spread.size)));
      cluster.runMillis(spread.random.nextLong(spread.random.nextBoolean() ? 300 : 5_000));
    }
    cluster.say("heal");
    cluster.faults.heal();
    for (SimNode node : List.copyOf(cluster.nodes)) {
      if (node.alive) {
        cluster.drain(node.index, false);
      } else {
        cluster.start(node.index);
      }
    }
    cluster.runMillis(3 * CALM_MILLIS);
    spread.assertEven();
    spread.assertQuiet();
  }

  private static void change(SpreadCluster spread, int kind, SimNode node) {
    Cluster cluster = spread.cluster;
    switch (kind) {
      case 0, 1 -> {
        spread.add(kind == 0 ? null : someNodes(spread));
        spread.add(null);
        spread.publish(2_000);
      }
      case 2 -> {
        if (spread.services.size() > 1) {
          spread.services.remove(spread.random.nextInt(spread.services.size()));
          spread.publish(2_000);
        }
      }
      case 3 -> cluster.drain(node.index, !node.draining);
      case 4 -> {
        if (!node.alive) {
          cluster.start(node.index);
        } else if (cluster.nodes.stream().allMatch(each -> each.alive)) {
          cluster.kill(node.index);
        }
      }
      case 5 -> cluster.pause(node.index, spread.random.nextLong(100, 4_000));
      case 6 -> {
        cluster.say("part " + node.name);
        cluster.faults.part(node.index, 1);
        cluster.faults.place(node.index, spread.random.nextInt(2));
      }
      default -> {
        cluster.say("heal");
        cluster.faults.heal();
      }
    }
  }
}
