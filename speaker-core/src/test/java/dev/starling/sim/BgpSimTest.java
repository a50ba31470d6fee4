package dev.starling.sim;

import static dev.starling.sim.RoutedCluster.DB;
import static dev.starling.sim.RoutedCluster.LOCK;
import static dev.starling.sim.RoutedCluster.WEB;
import static dev.starling.sim.RoutedCluster.simulate;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Which nodes a router uses, in random histories. */
class BgpSimTest {
  @Test
  void drainsRestartsAndDemotionsLoseNoPacket() {
    simulate(
        100,
        3,
        5,
        routed -> {
          Arrays.fill(routed.fastWithdrawal, routed.random.nextBoolean());
          routed.startAll();
          routed.assertRouted();
          routed.lossless = List.of(WEB, LOCK, DB);
          for (int round = 0; round < 4; round++) {
            int index = routed.random.nextInt(routed.size);
            Runnable undo = takeOut(routed, index);
            routed.cluster.runMillis(2_000);
            routed.assertRouted();
            undo.run();
            routed.cluster.runMillis(3_000);
            routed.assertRouted();
          }
        });
  }

  private static Runnable takeOut(RoutedCluster routed, int index) {
    return switch (routed.random.nextInt(3)) {
      case 0 -> {
        routed.cluster.drain(index, true);
        yield () -> routed.cluster.drain(index, false);
      }
      case 1 -> {
        routed.cluster.terminate(index);
        yield () -> routed.start(index);
      }
      default -> {
        routed.setHealth(index, ServiceHealth.DEMOTED);
        yield () -> routed.setHealth(index, ServiceHealth.HEALTHY);
      }
    };
  }

  @Test
  void unhealthyNodesAnnounceOnlyWhileNoNodeIsHealthy() {
    simulate(
        100,
        1,
        4,
        routed -> {
          routed.startAll();
          List<ServiceHealth> states =
              List.of(
                  ServiceHealth.HEALTHY,
                  ServiceHealth.DEMOTED,
                  ServiceHealth.DEMOTED,
                  ServiceHealth.EXCLUDED);
          for (int round = 0; round < 8; round++) {
            for (int flaps = routed.random.nextInt(1, 4); flaps > 0; flaps--) {
              routed.setHealth(
                  routed.oneOf(routed.all()), states.get(routed.random.nextInt(states.size())));
              routed.cluster.runMillis(routed.random.nextInt(200));
            }
            routed.cluster.runMillis(1_000);
            routed.assertRouted();
          }
        });
  }

  @Test
  void theFirstNodeToRecoverTakesOverWithoutAGap() {
    simulate(
        250,
        2,
        4,
        routed -> {
          Arrays.fill(routed.health, ServiceHealth.DEMOTED);
          routed.startAll();
          routed.assertRouted();
          routed.lossless = List.of(WEB, DB);
          routed.setHealth(routed.oneOf(routed.all()), ServiceHealth.HEALTHY);
          routed.cluster.runMillis(1_000);
          routed.assertRouted();
        });
  }

  @Test
  void aHealthyNodeWithoutASessionNeitherOwnsNorSilencesOthers() {
    simulate(
        250,
        2,
        4,
        routed -> {
          Arrays.fill(routed.health, ServiceHealth.DEMOTED);
          int healthy = routed.oneOf(routed.all());
          routed.health[healthy] = ServiceHealth.HEALTHY;
          routed.startAll();
          assertThat(routed.nextHops(DB)).containsExactly(healthy);
          routed.cluster.router.refused.add(healthy);
          routed.cluster.runMillis(500);
          routed.assertRouted();
        });
  }

  @Test
  void theSurvivorsServeAfterKillsAndPauses() {
    simulate(
        100,
        2,
        5,
        routed -> {
          routed.uniqueOwner = routed.random.nextBoolean();
          Arrays.fill(routed.fastWithdrawal, routed.random.nextBoolean());
          routed.startAll();
          routed.cluster.pause(routed.oneOf(routed.all()), routed.random.nextInt(100, 1_500));
          routed.cluster.runMillis(6_000);
          routed.assertRouted();
          while (routed.alive().size() > 1) {
            routed.cluster.kill(routed.oneOf(routed.alive()));
            routed.cluster.runMillis(2_500);
            routed.assertRouted();
          }
        });
  }

  @Test
  void aSplitBetweenTheSpeakersWithdrawsOnlyTheUniqueRoutesOfTheMinority() {
    simulate(
        250,
        3,
        5,
        routed -> {
          routed.uniqueOwner = true;
          routed.startAll();
          int minority =
              routed.random.nextBoolean()
                  ? routed.nextHops(DB).getFirst()
                  : routed.oneOf(routed.all());
          routed.lossless = List.of(WEB, LOCK);
          routed.cluster.faults.part(minority, 1);
          routed.cluster.runMillis(3_000);
          assertThat(routed.nextHops(WEB)).isEqualTo(routed.all());
          assertThat(routed.nextHops(LOCK)).hasSize(routed.size - 1).doesNotContain(minority);
          assertThat(routed.nextHops(DB)).hasSize(1).doesNotContain(minority);
          routed.cluster.faults.heal();
          routed.cluster.runMillis(5_000);
          routed.assertRouted();
        });
  }

  @Test
  void theOwnerOfAPairKeepsItsRouteWhenTheStandbyFailsOrReturns() {
    simulate(
        100,
        2,
        2,
        routed -> {
          routed.startAll();
          int standby = 1 - routed.nextHops(DB).getFirst();
          routed.lossless = List.of(DB);
          if (routed.random.nextBoolean()) {
            routed.cutPower(standby);
          } else {
            routed.cluster.kill(standby);
          }
          routed.cluster.runMillis(SimRouter.HOLD_MILLIS + 100);
          routed.cluster.faults.heal();
          routed.start(standby);
          routed.cluster.runMillis(routed.random.nextInt(300));
          routed.cluster.pause(standby, routed.random.nextInt(400));
          routed.cluster.runMillis(6_000);
          routed.assertRouted();
        });
  }

  @Test
  void theAddressOfARemovedServiceOutlastsItsRoute() {
    simulate(
        500,
        2,
        3,
        routed -> {
          routed.startAll();
          routed.lossless = List.of(WEB);
          routed.webIps.remove(0);
          routed.reload(0);
          routed.cluster.runMillis(routed.random.nextInt(50));
          routed.reload(0);
          routed.cluster.runMillis(2_000);
          assertThat(routed.nextHops(WEB)).doesNotContain(0);
          assertThat(routed.cluster.addresses.has(0, WEB)).isFalse();
        });
  }

  @Test
  void filesThatAnnounceOtherIpsAreReportedAfterTenSeconds() {
    simulate(
        500,
        3,
        3,
        routed -> {
          Supplier<List<Problem>> problems =
              () ->
                  routed.cluster.nodes.getFirst().speaker.diagnosis().problems().stream()
                      .filter(each -> each.cause().equals("routes_differ"))
                      .toList();
          routed.webIps.put(1, ServiceIp.of("203.0.113.77"));
          routed.startAll();
          assertThat(problems.get()).isEmpty();
          routed.cluster.runMillis(8_000);
          assertThat(problems.get())
              .singleElement()
              .matches(each -> each.peer().equals("n2") && each.message().contains("203.0.113.77"));
          routed.webIps.put(1, WEB);
          routed.reload(1);
          routed.cluster.runMillis(100);
          assertThat(problems.get()).isEmpty();
        });
  }
}
