package dev.starling.sim;

import static dev.starling.sim.RoutedCluster.DB;
import static dev.starling.sim.RoutedCluster.WEB;
import static dev.starling.sim.RoutedCluster.simulate;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rules of the MED level, at a router without BFD. */
class FastWithdrawalSimTest {
  private static final long FIRST = 4_000_000_000L;

  private static void startFast(RoutedCluster routed) {
    Arrays.fill(routed.fastWithdrawal, true);
    routed.startAll();
    assertLevel(routed, FIRST);
  }

  private static long med(RoutedCluster routed, int index) {
    return routed.cluster.router.request(index).routing().med();
  }

  private static void assertLevel(RoutedCluster routed, long level) {
    assertThat(routed.alive()).allSatisfy(index -> assertThat(med(routed, index)).isEqualTo(level));
  }

  @Test
  void withoutTheSettingADeadNodeGetsTrafficForTheHoldTime() {
    simulate(
        500,
        3,
        5,
        routed -> {
          routed.startAll();
          routed.cutPower(0);
          routed.cluster.runMillis(SimRouter.HOLD_MILLIS - 100);
          assertThat(routed.nextHops(WEB)).isEqualTo(routed.all());
          assertLevel(routed, 0);
        });
  }

  @Test
  void eachDeathLowersTheLevelByOneAndAJoinerTakesIt() {
    simulate(
        100,
        2,
        5,
        routed -> {
          startFast(routed);
          for (int deaths = 1; deaths <= 3; deaths++) {
            int dead = routed.oneOf(routed.all());
            routed.cutPower(dead);
            routed.cluster.runMillis(500);
            assertThat(routed.nextHops(WEB)).isEqualTo(routed.alive());
            assertThat(routed.nextHops(DB)).hasSize(1).doesNotContain(dead);
            assertLevel(routed, FIRST - deaths);
            routed.cluster.faults.heal();
            routed.start(dead);
            routed.cluster.runMillis(3_000);
            routed.assertRouted();
            assertLevel(routed, FIRST - deaths);
          }
        });
  }

  @Test
  void aNodeThatDiesAsItLowersItsMedIsDisplacedToo() {
    simulate(
        80,
        5,
        5,
        routed -> {
          startFast(routed);
          routed.cutPower(routed.oneOf(routed.all()));
          int second = routed.oneOf(routed.alive());
          int ticks = routed.random.nextBoolean() ? 400 : routed.random.nextInt(300);
          for (; ticks > 0 && med(routed, second) == FIRST; ticks--) {
            routed.cluster.runMillis(1);
          }
          routed.cluster.runMillis(routed.random.nextInt(8));
          routed.cutPower(second);
          routed.cluster.runMillis(2_500);
          assertThat(routed.nextHops(WEB)).isEqualTo(routed.alive());
        });
  }

  @Test
  void aPlannedLeaveKeepsTheLevel() {
    simulate(
        250,
        2,
        5,
        routed -> {
          startFast(routed);
          routed.cluster.terminate(routed.oneOf(routed.all()));
          routed.cluster.runMillis(2_000);
          assertLevel(routed, FIRST);
        });
  }

  @Test
  void aMinorityNeverOutbidsTheMajority() {
    simulate(
        100,
        3,
        5,
        routed -> {
          startFast(routed);
          List<Integer> minority =
              IntStream.range(0, (routed.size - 1) / 2)
                  .mapToObj(_ -> routed.oneOf(routed.all()))
                  .distinct()
                  .toList();
          minority.forEach(index -> routed.cluster.faults.part(index, 1));
          routed.lossless = List.of(WEB);
          for (int i = 0; i < 300; i++) {
            routed.cluster.runMillis(10);
            assertThat(minority).allMatch(index -> med(routed, index) == FIRST);
          }
          assertThat(routed.nextHops(WEB))
              .hasSize(routed.size - minority.size())
              .doesNotContainAnyElementsOf(minority);
          routed.cluster.faults.heal();
          routed.cluster.runMillis(5_000);
          routed.assertRouted();
        });
  }

  @Test
  void bothNodesOfASplitPairKeepTheirShare() {
    simulate(
        250,
        2,
        2,
        routed -> {
          startFast(routed);
          routed.cluster.faults.part(0, 1);
          routed.cluster.runMillis(3_000);
          assertThat(routed.nextHops(WEB)).isEqualTo(routed.all());
          assertLevel(routed, FIRST - 1);
        });
  }

  @Test
  void theLevelWaitsUntilEveryNodeHasTheSetting() {
    simulate(
        250,
        2,
        5,
        routed -> {
          routed.startAll();
          for (int index : routed.all()) {
            assertLevel(routed, 0);
            routed.fastWithdrawal[index] = true;
            routed.reload(index);
            routed.cluster.runMillis(300);
            assertThat(routed.nextHops(WEB)).isEqualTo(routed.all());
            assertThat(routed.cluster.router.request(0).status().waitingFor())
                .hasSize(routed.size - 1 - index);
          }
          assertLevel(routed, FIRST);
        });
  }

  @Test
  void aDeadNodeWithoutTheSettingDoesNotGetAllTraffic() {
    simulate(
        500,
        4,
        5,
        routed -> {
          Arrays.fill(routed.fastWithdrawal, 1, routed.size, true);
          routed.startAll();
          routed.cutPower(0);
          routed.cluster.runMillis(1_000);
          // The new speaker has not seen the death, and learns of it from its peers.
          routed.cluster.terminate(1);
          routed.cluster.runMillis(500);
          routed.start(1);
          routed.cluster.runMillis(4_000);
          assertThat(routed.nextHops(WEB)).isEqualTo(routed.all());
          assertLevel(routed, 0);
          routed.fastWithdrawal[0] = true;
          routed.cluster.faults.heal();
          routed.start(0);
          routed.cluster.runMillis(3_000);
          assertLevel(routed, FIRST);
        });
  }
}
