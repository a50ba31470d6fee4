package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.membership.Stall;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The owner is a remembered fact: it lasts through each disturbance that is not its own fault. */
class LastOwnerSimTest {
  @Test
  void afterAnOutageOfTheSwitchEachIpReturnsToItsOwner() {
    simulate(
        2,
        5,
        placed -> {
          SortedMap<ServiceIp, String> owners = start(placed);
          allowOnly(placed, owners);
          placed.cluster.nodes.forEach(node -> placed.cluster.faults.cut(node.index));
          placed.cluster.runMillis(placed.random.nextLong(700, 6_000));
          placed.cluster.faults.heal();
          placed.cluster.runMillis(3_000);
          assertThat(placed.agreedOwners()).isEqualTo(owners);
        });
  }

  @Test
  void theOwnerOfAPairKeepsItsIpsWhenTheDatagramsAreCut() {
    simulate(
        2,
        2,
        placed -> {
          SortedMap<ServiceIp, String> owners = start(placed);
          allowOnly(placed, owners);
          placed.cluster.faults.part(0, 1);
          placed.cluster.runMillis(7_000);
          placed.cluster.faults.heal();
          placed.cluster.runMillis(3_000);
          assertThat(placed.agreedOwners()).isEqualTo(owners);
        });
  }

  /** If only the owner gets a heartbeat between the faults, its grace for the peer ends later. */
  @Test
  void theOwnerOfAPairKeepsItsIpsWhenAFirewallReloadEndsInLostDatagrams() {
    simulate(
        2,
        2,
        placed -> {
          SortedMap<ServiceIp, String> owners = startOnN1(placed);
          allowOnly(placed, owners);
          Cluster cluster = placed.cluster;
          cluster.faults.firewall(0);
          cluster.runMillis(placed.random.nextLong(400, 1_500));
          cluster.faults.heal();
          while (cluster.nodes.getFirst().speaker.diagnosis().stalls().latest().stream()
              .noneMatch(stall -> stall.phase() == Stall.Phase.RESUMED)) {
            cluster.runMillis(1);
          }
          cluster.faults.block(0, 1);
          cluster.runMillis(7_000);
          cluster.faults.heal();
          cluster.runMillis(3_000);
          assertThat(placed.agreedOwners()).isEqualTo(owners);
        });
  }

  @Test
  void theLoneStandbyOfAPairTakesOverFromAnOwnerThatStalls() {
    simulate(
        2,
        2,
        placed -> {
          startOnN1(placed);
          Cluster cluster = placed.cluster;
          ServiceIp ip = cluster.ips.getFirst();
          cluster.faults.part(0, 1);
          cluster.runMillis(placed.random.nextLong(8_000, 9_000));
          cluster.pause(0, 12_000);
          // The standby needs two rounds of probes to find the owner silent.
          cluster.runMillis(1_900);
          for (int millis = 0; millis < 4_000; millis += 10) {
            cluster.runMillis(10);
            assertThat(cluster.segment.given(ip)).as("after %d ms", millis).hasSize(1);
          }
          assertThat(placed.answering(ip)).containsExactly("n2");
          cluster.faults.heal();
          cluster.runMillis(10_000);
        });
  }

  @Test
  void anOwnerResumesBesideAUniqueServiceIfItsLastPeerNeverConfirmsTheView() {
    simulate(
        3,
        3,
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.configuration.unique = true;
          // n2 is the coordinator, and so has the view first.
          Collections.fill(placed.prefer, List.of("n2"));
          start(placed);
          SimNode owner = cluster.nodes.get(1);
          cluster.afterStep =
              (_, _) -> {
                if (owner.view != null && owner.view.members().size() == 2) {
                  cluster.faults.part(0, 1);
                }
              };
          cluster.kill(2);
          cluster.runMillis(1_200);
          assertThat(owner.published()).contains(cluster.ips.getFirst());
          cluster.afterStep = (_, _) -> {};
          cluster.faults.heal();
          cluster.runMillis(5_000);
        });
  }

  @Test
  void standbysThatWereAwayTogetherLeaveTheIpsToThePrimary() {
    simulate(
        3,
        3,
        placed -> {
          SortedMap<ServiceIp, String> owners = startOnN1(placed);
          allowOnly(placed, owners);
          long millis = placed.random.nextLong(3_500, 7_000);
          for (int standby = 1; standby < placed.size; standby++) {
            if (placed.random.nextBoolean()) {
              placed.cluster.pause(standby, millis);
            } else {
              placed.cluster.faults.cut(standby);
            }
          }
          placed.cluster.runMillis(millis);
          placed.cluster.faults.heal();
          placed.cluster.runMillis(7_000);
          assertThat(placed.agreedOwners()).isEqualTo(owners);
        });
  }

  @Test
  void aNodeThatHasTakenOverAnswersThroughoutTheReturnOfTheOldOwner() {
    simulate(
        2,
        2,
        placed -> {
          startOnN1(placed);
          ServiceIp ip = placed.cluster.ips.getFirst();
          placed.cluster.faults.cut(0);
          placed.cluster.runMillis(placed.random.nextLong(900, 5_000));
          placed.cluster.faults.heal();
          for (int millis = 0; millis < 3_000; millis++) {
            placed.cluster.runMillis(1);
            assertThat(placed.answering(ip)).containsExactly("n2");
          }
        });
  }

  @Test
  void ofTwoNodesThatBothServedTheLaterOneResumes() {
    simulate(
        2,
        2,
        placed -> {
          startOnN1(placed);
          Cluster cluster = placed.cluster;
          cluster.faults.cut(0);
          cluster.runMillis(2_000);
          cluster.faults.cut(1);
          cluster.runMillis(2_000);
          // Without a witness neither can resume before they have compared their holds.
          cluster.network.routerIsOn = false;
          cluster.faults.heal();
          cluster.runMillis(3_000);
          assertThat(placed.agreedOwners()).containsEntry(cluster.ips.getFirst(), "n2");
        });
  }

  @Test
  void aReturningNodeDoesNotWaitForAnOwnerThatItsPeerHasReplaced() {
    simulate(
        3,
        3,
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.configuration.unique = false;
          placed.failback = Duration.ZERO;
          Collections.fill(placed.prefer, List.of("n2", "n1"));
          start(placed);
          cluster.faults.cut(0);
          cluster.runMillis(500);
          cluster.faults.cut(1);
          cluster.runMillis(1_150);
          cluster.faults.heal();
          cluster.faults.cut(1);
          assertThat(unansweredMillis(placed, 3_000)).isLessThan(200);
        });
  }

  @Test
  void aStalledOwnerGetsNoSecondGraceWhenTheQuorumEndsAfterItsEviction() {
    simulate(
        4,
        4,
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.configuration.unique = true;
          placed.failback = Preference.NEVER;
          Collections.fill(placed.prefer, List.of("n1", "n3"));
          start(placed);
          cluster.pause(0, 9_000);
          cluster.runMillis(2_000);
          List.of(0, 1, 3).forEach(peer -> cluster.faults.block(peer, 2));
          cluster.runMillis(2_500);
          assertThat(placed.answering(cluster.ips.getFirst())).containsAnyOf("n2", "n4");
          cluster.faults.heal();
          cluster.runMillis(9_000);
        });
  }

  @Test
  void aHeartbeatThatHasWaitedThroughAStallEndsNoRestartGrace() {
    simulate(
        2,
        2,
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.graceNanos = 10_000_000_000L;
          startOnN1(placed);
          SimNode standby = cluster.nodes.get(1);
          var sign = new Event.SignOfLife(cluster.nodes.getFirst().id);
          cluster.pause(1, 1_000);
          cluster.runMillis(900);
          cluster.kill(0);
          cluster.runMillis(200);
          cluster.step(standby, sign);
          assertThat(standby.speaker.diagnosis().graces()).hasSize(1);
          cluster.runMillis(200);
          cluster.step(standby, sign);
          assertThat(standby.speaker.diagnosis().graces()).isEmpty();
        });
  }

  private static int unansweredMillis(PlacedCluster placed, int millis) {
    int unanswered = 0;
    for (int passed = 0; passed < millis; passed += 10) {
      placed.cluster.runMillis(10);
      unanswered += placed.answering(placed.cluster.ips.getFirst()).isEmpty() ? 10 : 0;
    }
    return unanswered;
  }

  @Test
  void aPowerCutAfterAnOutageIsStillNoticed() {
    simulate(
        2,
        5,
        placed -> {
          startOnN1(placed);
          Cluster cluster = placed.cluster;
          cluster.nodes.forEach(node -> cluster.faults.cut(node.index));
          cluster.runMillis(3_000);
          cluster.kill(0);
          cluster.faults.heal();
          cluster.faults.cut(0);
          cluster.runMillis(2_000);
          assertThat(placed.answering(cluster.ips.getFirst())).hasSize(1);
        });
  }

  private static SortedMap<ServiceIp, String> startOnN1(PlacedCluster placed) {
    placed.failback = Preference.NEVER;
    Collections.fill(placed.prefer, List.of("n1"));
    return start(placed);
  }

  private static SortedMap<ServiceIp, String> start(PlacedCluster placed) {
    placed.cluster.stallNanos = 3_000_000_000L;
    placed.startAll();
    placed.cluster.runMillis(placed.failback.equals(PlacedCluster.DELAY) ? 8_000 : 0);
    return placed.agreedOwners();
  }

  /** Fails the history as soon as a node publishes an IP of another. */
  private static void allowOnly(PlacedCluster placed, SortedMap<ServiceIp, String> owners) {
    placed.cluster.afterStep =
        (node, _) -> {
          for (ServiceIp ip : node.published()) {
            if (!node.name.equals(owners.get(ip))) {
              throw new AssertionError(node.name + " has taken " + ip + " from " + owners.get(ip));
            }
          }
        };
  }

  private static void simulate(int sizeMin, int sizeMax, Consumer<PlacedCluster> history) {
    assertThat(
            Histories.firstFailure(
                Seeds.share(25), seed -> PlacedCluster.run(seed, sizeMin, sizeMax, history)))
        .isEmpty();
  }
}
