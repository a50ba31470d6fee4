package dev.starling.sim;

import static dev.starling.sim.CheckedCluster.MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.Penalty;
import dev.starling.core.health.Thresholds;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.election.ServiceIp;
import dev.starling.sim.SimChecks.Server;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A server that all hosts check moves no IP, and an application that dies on one host does. */
class SharedCheckSimTest {

  /** Longer than the slowest verdict takes to follow, and the challenges after it. */
  private static final long REST_MILLIS = 9_000;

  @Test
  void outagesOfAnyLengthMoveNothing() {
    CheckedCluster.simulate(
        80,
        hosts -> {
          hosts.setShared(hosts.oneOf(Server.UP, Server.UP, Server.REFUSING));
          startAndPin(hosts);
          hosts.uninterrupted = true;
          for (int outage = 0; outage < 4; outage++) {
            hosts.setShared(hosts.oneOf(Server.REFUSING, Server.HANGING));
            hosts.cluster.runMillis(hosts.random.nextLong(20, 7_000));
            hosts.setShared(Server.UP);
            hosts.cluster.runMillis(hosts.random.nextLong(4_000, REST_MILLIS));
          }
        });
  }

  @Test
  void servicesWithTheSameChecksShareTheirChallenges() {
    CheckedCluster.simulate(
        200,
        hosts -> {
          startAndPin(hosts);
          int owner = hosts.owner();
          hosts.pinned = Map.of();
          hosts.reruns.clear();
          hosts.failApplication(owner, Server.REFUSING);
          hosts.cluster.runMillis(2_000);
          assertThat(hosts.owners()).doesNotContainValue(SimNode.nameOf(owner));
          assertThat(hosts.reruns)
              .filteredOn(it -> !it.startsWith(SimNode.nameOf(owner)))
              .hasSizeBetween(1, hosts.size - 1);
        });
  }

  @Test
  void aStallOrARestartAroundTheChangeMovesNothing() {
    CheckedCluster.simulate(
        80,
        hosts -> {
          startAndPin(hosts);
          for (int change = 0; change < 4; change++) {
            Server next = change % 2 > 0 ? Server.UP : hosts.oneOf(Server.REFUSING, Server.HANGING);
            hosts.cluster.timeline.in(
                hosts.random.nextLong(3_000) * MS, () -> hosts.setShared(next));
            hosts.cluster.runMillis(hosts.random.nextLong(4_000));
            int index = hosts.random.nextInt(hosts.size);
            if (hosts.random.nextBoolean()) {
              hosts.cluster.pause(index, hosts.random.nextLong(CheckedCluster.STALL_MILLIS - 500));
            } else {
              hosts.restart(index);
            }
            hosts.cluster.runMillis(3_000 + REST_MILLIS);
            assertThat(hosts.owners()).isEqualTo(hosts.pinned);
          }
        });
  }

  @Test
  void aFirewallReloadAroundTheRecoveryMovesNothing() {
    CheckedCluster.simulate(
        80,
        hosts -> {
          startAndPin(hosts);
          for (int outage = 0; outage < 4; outage++) {
            hosts.setShared(Server.REFUSING);
            hosts.cluster.runMillis(hosts.random.nextLong(6_000, 7_000));
            hosts.setShared(Server.UP);
            hosts.cluster.runMillis(hosts.random.nextLong(2_000));
            hosts.cluster.faults.firewall(hosts.random.nextInt(hosts.size));
            hosts.cluster.runMillis(hosts.random.nextLong(400, 900));
            hosts.cluster.faults.heal();
            hosts.cluster.runMillis(REST_MILLIS);
          }
        });
  }

  /** The checks of a host without its cable time out, so it notices the outage last. */
  @Test
  void aHostWhoseCableReturnsDuringTheOutageTakesNothing() {
    CheckedCluster.simulate(80, SharedCheckSimTest::returnDuringTheOutage);
  }

  @Test
  void theReturningHostYieldsToAHolderThatIsNotItsFirstPeer() {
    CheckedCluster.run(655_643_721, SharedCheckSimTest::returnDuringTheOutage);
  }

  private static void returnDuringTheOutage(CheckedCluster hosts) {
    hosts.failback = Preference.NEVER;
    hosts.startAll();
    SimNode away = hosts.cluster.nodes.get(hosts.random.nextInt(hosts.size));
    hosts.cluster.faults.cut(away.index);
    hosts.cluster.link(away, false);
    hosts.setShared(Server.REFUSING);
    hosts.cluster.runMillis(hosts.random.nextLong(1_500, 4_000));
    hosts.pinned = hosts.owners();
    assertThat(hosts.pinned).hasSize(4);
    hosts.cluster.faults.heal();
    hosts.cluster.link(away, true);
    hosts.cluster.runMillis(REST_MILLIS);
    assertThat(hosts.owners()).isEqualTo(hosts.pinned);
  }

  @Test
  void withExcludeNoHostServesAndTheLastOwnerResumes() {
    CheckedCluster.simulate(
        80,
        hosts -> {
          hosts.sharedPenalty = Penalty.of(ServiceHealth.EXCLUDED, ServiceHealth.FULL_WEIGHT);
          startAndPin(hosts);
          for (int outage = 0; outage < 2; outage++) {
            hosts.setShared(hosts.oneOf(Server.REFUSING, Server.HANGING));
            hosts.cluster.runMillis(REST_MILLIS);
            assertThat(hosts.owners()).isEmpty();
            hosts.setShared(Server.UP);
            hosts.cluster.runMillis(REST_MILLIS);
            assertThat(hosts.owners()).isEqualTo(hosts.pinned);
          }
        });
  }

  /** The shared check may hang on all hosts, and the application's own runs may time out. */
  @Test
  void aDeadApplicationCostsOneRoundTripAndTwoQuickRunsMore() {
    CheckedCluster.simulate(
        80,
        hosts -> {
          hosts.sharedPenalty = Penalty.of(ServiceHealth.DEMOTED, 15);
          hosts.setShared(hosts.oneOf(Server.values()));
          hosts.startAll();
          int owner = hosts.owner();
          hosts.failApplication(owner, hosts.oneOf(Server.REFUSING, Server.HANGING));
          // The standing makes the third trip. The fourth is the acknowledgement of a share.
          hosts.cluster.runMillis(4 * hosts.cluster.delayMaxNanos / MS + 4);
          assertMovedFrom(hosts, owner);
        });
  }

  @Test
  void aPeerThatNeverAnswersDelaysTheMoveOnlyIfNoOtherIsBetter() {
    CheckedCluster.simulate(
        200,
        hosts -> {
          hosts.sharedThresholds = Thresholds.DEFAULT;
          hosts.startAll();
          int owner = hosts.owner();
          hosts.checksOf((owner + 1) % hosts.size).deaf = true;
          hosts.failApplication(owner, Server.REFUSING);
          hosts.cluster.runMillis(hosts.size > 2 ? 50 : 7_050);
          assertMovedFrom(hosts, owner);
        });
  }

  @Test
  void aRecoveredHostTakesOverFromAnOwnerThatStillFails() {
    CheckedCluster.simulate(
        200,
        hosts -> {
          hosts.startAll();
          for (int index = 0; index < hosts.size; index++) {
            hosts.failApplication(index, Server.REFUSING);
          }
          hosts.cluster.runMillis(3_000);
          int standby = (hosts.owner() + 1) % hosts.size;
          hosts.applications[standby] = Server.UP;
          hosts.cluster.runMillis(1_100);
          assertThat(hosts.owners().values()).hasSize(4).containsOnly(SimNode.nameOf(standby));
        });
  }

  private static void startAndPin(CheckedCluster hosts) {
    hosts.startAll();
    Map<ServiceIp, String> owners = hosts.owners();
    assertThat(owners).hasSize(4);
    hosts.pinned = owners;
  }

  private static void assertMovedFrom(CheckedCluster hosts, int owner) {
    assertThat(hosts.owners()).hasSize(4).doesNotContainValue(SimNode.nameOf(owner));
  }
}
