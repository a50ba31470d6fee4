package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.Event;
import dev.starling.core.FlightRecord;
import dev.starling.core.ServicePlan;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.LocalHealth;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** What the status and the notes say about placement, in a pair that prefers n1. */
class PlacementStatusSimTest {
  private final PlacedCluster placed = pair();
  private final Cluster cluster = placed.cluster;
  private final ServiceIp ip = cluster.ips.getFirst();

  private static PlacedCluster pair() {
    PlacedCluster pair = new PlacedCluster(1, 2, 2);
    pair.cluster.fromFiles = true;
    pair.failback = PlacedCluster.DELAY;
    pair.together = true;
    Collections.fill(pair.prefer, List.of("n1", "n2"));
    return pair;
  }

  @Test
  void eachReasonForWhichThePreferredNodeIsNotTheOwnerHasItsWord() {
    placed.startAll();
    assertShown("n1", Map.of());

    change(0, ServiceHealth.DEMOTED);
    assertShown("n2", Map.of("n1", "UNHEALTHY"));
    assertThat(status(1).failovers().getFirst().cause()).isEqualTo(FlightRecord.Cause.UNHEALTHY);

    change(1, ServiceHealth.DEMOTED);
    assertShown("n2", Map.of("n1", "UNHEALTHY"));

    change(1, ServiceHealth.HEALTHY);
    change(0, ServiceHealth.EXCLUDED);
    assertShown("n2", Map.of("n1", "CHECK_FAILED"));

    change(0, ServiceHealth.HEALTHY);
    cluster.runMillis(PlacedCluster.DELAY.toMillis() - 100);
    assertShown("n2", Map.of("n1", "FAILBACK"));

    cluster.runMillis(100);
    assertShown("n1", Map.of());
    assertThat(status(0).failovers().getFirst().cause()).isEqualTo(FlightRecord.Cause.RETURN);
  }

  @Test
  void anIpStaysWithTheLastNodeThatFailsAndARecoveryIsTheCauseOfItsNextMove() {
    var three = new PlacedCluster(1, 3, 3);
    three.cluster.fromFiles = true;
    three.failback = Duration.ZERO;
    three.together = true;
    Collections.fill(three.prefer, List.of("n1", "n2", "n3"));
    three.startAll();
    for (int index = 0; index < 3; index++) {
      three.setHealth(index, ServiceHealth.DEMOTED);
      three.cluster.runMillis(10_000);
    }
    assertThat(three.agreedOwners().values()).containsOnly("n3");
    three.setHealth(1, ServiceHealth.HEALTHY);
    three.cluster.runMillis(10_000);
    assertThat(three.agreedOwners().values()).containsOnly("n2");

    assertThat(
            three.cluster.nodes.stream()
                .map(it -> it.speaker.status(Long.MAX_VALUE, three.cluster.nowNanos()).get())
                .flatMap(it -> it.failovers().stream())
                .filter(it -> !it.from().isEmpty())
                .map(it -> it.cause() + " " + it.from() + " " + it.to())
                .distinct())
        .containsExactlyInAnyOrder("UNHEALTHY n1 n2", "UNHEALTHY n2 n3", "RECOVERY n3 n2");
  }

  @Test
  void aFailureDuringTheFailbackTimeStartsItAgain() {
    placed.startAll();
    change(0, ServiceHealth.DEMOTED);
    change(0, ServiceHealth.HEALTHY);
    cluster.runMillis(6_000);
    change(0, ServiceHealth.DEMOTED);
    change(0, ServiceHealth.HEALTHY);

    cluster.runMillis(7_000);
    assertThat(placed.answering(ip)).containsExactly("n2");
    cluster.runMillis(1_100);
    assertThat(placed.answering(ip)).containsExactly("n1");
  }

  @Test
  void aNodeWhoseCheckNeverEndsStartsUnhealthyAndOwnsOnlyAsTheLastResort() {
    cluster.start(0);
    placed.start(1);
    cluster.runMillis(19_000);
    assertShown("n2", Map.of("n1", "SETTLING"));
    cluster.runMillis(2_000);
    assertShown("n2", Map.of("n1", "UNHEALTHY"));

    cluster.kill(1);
    cluster.runMillis(500);

    assertThat(placed.answering(ip)).containsExactly("n1");
  }

  @Test
  void aCheckThatIsAddedToARunningServiceMovesNothingBeforeItsResult() {
    Function<SimNode, PlacementRules> checked = cluster.configuration.placement;
    cluster.configuration.placement = _ -> PlacementRules.NONE;
    placed.together = false;
    placed.failback = Duration.ZERO;
    Collections.fill(placed.prefer, List.of());
    placed.startAll();
    SortedMap<ServiceIp, String> owners = placed.agreedOwners();

    cluster.configuration.placement = checked;
    for (int index = 0; index < 2; index++) {
      placed.reload(index);
      cluster.runMillis(3_500);
      assertThat(placed.agreedOwners()).isEqualTo(owners);
    }
  }

  @Test
  void aServiceThatIsRenamedKeepsItsHealth() {
    var health = new LocalHealth();
    health.handle(checked("web"), 0);
    health.handle(
        new Event.HealthChanged("web", ServiceHealth.HEALTHY, ServiceHealth.FULL_WEIGHT, 0, 0), 0);

    health.handle(checked("www"), 1);

    assertThat(health.of("www")).isEqualTo(ServiceHealth.HEALTHY);
  }

  private Event checked(String name) {
    var service =
        ServicePlan.alike(name, new TreeSet<>(List.of(ip)), Cast.setOf(Cast.ETH0), null, false);
    var rule = new ServiceRule(Preference.NONE, null, ServiceHealth.EXCLUDED);
    var rules = new PlacementRules(Preference.NONE, new TreeMap<>(Map.of(name, rule)));
    return new Event.PlanChanged(
        Cast.plan(Cast.setOf("a"), service),
        Cast.linkPolicy("a"),
        /* asked= */ true,
        /* fromFile= */ true,
        rules,
        Map.of(),
        BgpPlan.NONE,
        Map.of(),
        HashOrders.NONE,
        ServiceProbePlan.NONE,
        FeatureValues.NONE);
  }

  @Test
  void aMemberThatHasNotSpokenYetIsNotCompared() {
    placed.startAll();
    SimNode node = cluster.nodes.getFirst();
    var booting = MemberId.of("n2", 99);
    var view = new View(new ViewId(node.id, 99), List.of(node.id, booting), List.of());
    cluster.kill(1);
    node.speaker.step(new Event.ViewInstalled(view), cluster.nowNanos(), cluster.nowNanos());

    for (int seconds = 1; seconds < 30; seconds++) {
      long nowNanos = cluster.nowNanos() + seconds * 1_000_000_000L;
      node.speaker.step(new Event.TimePassed(), nowNanos, nowNanos);
    }

    assertThat(node.speaker.diagnosis().problems())
        .noneMatch(it -> it.cause().equals("placement_differs"));
  }

  @Test
  void filesThatDifferForTenSecondsAreReportedOnBothHosts() {
    placed.startAll();
    placed.prefer.set(0, List.of("n2", "n1"));
    placed.reload(0);
    cluster.runMillis(9_900);
    cluster.nodes.forEach(node -> assertThat(node.speaker.diagnosis().problems()).isEmpty());

    cluster.runMillis(200);
    for (SimNode node : cluster.nodes) {
      assertThat(node.speaker.diagnosis().problems())
          .singleElement()
          .satisfies(
              problem -> {
                assertThat(problem.cause()).isEqualTo("placement_differs");
                assertThat(problem.peer()).isEqualTo(SimNode.nameOf(1 - node.index));
              });
    }

    placed.prefer.set(1, List.of("n2", "n1"));
    placed.reload(1);
    cluster.runMillis(50);
    cluster.nodes.forEach(node -> assertThat(node.speaker.diagnosis().problems()).isEmpty());
  }

  private void change(int index, ServiceHealth health) {
    placed.setHealth(index, health);
    cluster.runMillis(50);
  }

  private SpeakerStatus status(int index) {
    return cluster.nodes.get(index).speaker.status(Long.MAX_VALUE, cluster.nowNanos()).get();
  }

  private void assertShown(String owner, Map<String, String> excluded) {
    for (int index = 0; index < 2; index++) {
      assertThat(status(index).ips())
          .hasSize(4)
          .allSatisfy(
              each -> {
                assertThat(each.owner()).isEqualTo(owner);
                assertThat(each.candidates()).startsWith(owner).hasSize(2 - excluded.size());
                assertThat(each.excluded()).isEqualTo(excluded);
              });
    }
  }
}
