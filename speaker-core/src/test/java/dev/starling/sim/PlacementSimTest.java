package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Health checks, {@code together}, {@code prefer} and {@code failback} in random histories. */
class PlacementSimTest {
  @Test
  void anIpMovesOnlyToAHealthierNodeOrAfterTheFailbackTime() {
    simulate(20, 2, PlacementSimTest::oneChangeAtATime);
  }

  @Test
  void flappingChecksNeverGiveAnIpTwoOwners() {
    simulate(40, 2, PlacementSimTest::flapping);
  }

  @Test
  void aNodeThatWasCutOffLeavesTheIpsWithTheirOwners() {
    simulate(40, 2, PlacementSimTest::cutOff);
  }

  @Test
  void allMembersAgreeAfterAPartitionHeals() {
    simulate(40, 2, PlacementSimTest::partition);
    // The holder gets a peer's description of the merged view before that view.
    PlacedCluster.run(655643754, 2, PlacementSimTest::partition);
  }

  @Test
  void filesThatPreferDifferentNodesStillGiveOneOwner() {
    simulate(80, 2, PlacementSimTest::edits);
  }

  @Test
  void aStandbyThatWasCutOffClaimsNothingWhenItReturns() {
    simulate(80, 2, PlacementSimTest::standbyReturns);
  }

  @Test
  void theProxyOfARestartingOwnerFollowsAFailback() {
    var placed = new PlacedCluster(1, 3, 3);
    Cluster cluster = placed.cluster;
    cluster.fromFiles = false;
    cluster.graceNanos = 30_000_000_000L;
    placed.together = false;
    placed.failback = PlacedCluster.DELAY;
    Collections.fill(placed.prefer, List.of("n1", "n3", "n2"));
    placed.startAll();
    cluster.drain(2, true);
    cluster.runMillis(8_000);
    cluster.drain(2, false);
    cluster.step(cluster.nodes.getFirst(), new Event.RestartRequested());
    cluster.runMillis(9_000);
    assertThat(cluster.nodes.get(1).proxied).isEmpty();
    assertThat(cluster.nodes.get(2).proxied).containsOnlyKeys(cluster.ips);
  }

  private static void simulate(int share, int sizeMin, Consumer<PlacedCluster> history) {
    assertThat(
            Histories.firstFailure(
                Seeds.share(share), seed -> PlacedCluster.run(seed, sizeMin, history)))
        .isEmpty();
  }

  private static void oneChangeAtATime(PlacedCluster placed) {
    placed.strict = true;
    placed.startAll();
    assertBestOwns(placed);
    for (int round = 0; round < 3; round++) {
      // Every node that is fit now has passed its failback time.
      placed.cluster.runMillis(placed.failback.equals(PlacedCluster.DELAY) ? 8_000 : 0);
      int index = placed.random.nextInt(placed.size);
      SortedMap<ServiceIp, String> first = placed.agreedOwners();
      Runnable repair = impair(placed, index);
      placed.cluster.runMillis(1_500);
      if (placed.failback.equals(Preference.NEVER)) {
        first.remove(placed.cluster.uniqueIp);
        assertKept(placed, first);
      }
      SortedMap<ServiceIp, String> before = placed.agreedOwners();
      repair.run();
      placed.cluster.runMillis(3_000);
      if (placed.failback.isZero()) {
        assertBestOwns(placed);
      } else {
        assertKept(placed, before);
      }
    }
    SortedMap<ServiceIp, String> before = placed.agreedOwners();
    placed.cluster.runMillis(8_000);
    if (placed.failback.equals(Preference.NEVER)) {
      assertKept(placed, before);
    } else if (Arrays.asList(placed.health).contains(ServiceHealth.HEALTHY)) {
      assertBestOwns(placed);
    }
  }

  /** Takes a node out in some way, and returns what brings it back. */
  private static Runnable impair(PlacedCluster placed, int index) {
    Cluster cluster = placed.cluster;
    return switch (placed.random.nextInt(6)) {
      case 0 -> {
        cluster.kill(index);
        yield () -> placed.start(index);
      }
      case 1 -> {
        cluster.drain(index, true);
        yield () -> cluster.drain(index, false);
      }
      case 2 -> {
        // This one stays ill, so that some histories end without a healthy node.
        placed.setHealth(index, ServiceHealth.DEMOTED);
        yield () -> {};
      }
      default -> {
        placed.setHealth(index, placed.oneOf(ServiceHealth.DEMOTED, ServiceHealth.EXCLUDED));
        yield () -> placed.setHealth(index, ServiceHealth.HEALTHY);
      }
    };
  }

  private static void flapping(PlacedCluster placed) {
    placed.cluster.fromFiles = true;
    placed.strict = true;
    placed.startAll();
    placed.cluster.loss = placed.random.nextInt(3) == 0 ? 0.02 : 0;
    for (int i = 0; i < 60; i++) {
      ServiceHealth health =
          placed.random.nextInt(4) == 0
              ? ServiceHealth.HEALTHY
              : placed.oneOf(ServiceHealth.values());
      placed.setHealth(placed.random.nextInt(placed.size), health);
      placed.cluster.runMillis(placed.random.nextInt(placed.random.nextBoolean() ? 3 : 40));
    }
    placed.cluster.loss = 0;
    placed.cluster.runMillis(1_000);
    placed.agreedOwners();
  }

  private static void cutOff(PlacedCluster placed) {
    placed.failback = placed.random.nextBoolean() ? Preference.NEVER : PlacedCluster.DELAY;
    placed.startAll();
    placed.cluster.runMillis(8_000);
    int index = placed.random.nextInt(placed.size);
    placed.cluster.say("cut " + SimNode.nameOf(index));
    long millis = placed.random.nextLong(1_000, 4_500);
    boolean paused = placed.random.nextInt(3) == 0;
    if (paused) {
      placed.cluster.pause(index, millis);
    } else {
      placed.cluster.faults.cut(index);
    }
    placed.cluster.runMillis(millis - 1);
    SortedMap<ServiceIp, String> before = new TreeMap<>();
    for (ServiceIp ip : placed.cluster.ips) {
      placed.answering(ip).forEach(name -> before.put(ip, name));
    }
    assertThat(before.values()).isNotEmpty().doesNotContain(SimNode.nameOf(index));
    placed.cluster.say("heal");
    placed.cluster.faults.heal();
    placed.cluster.runMillis(4_500);
    assertKept(placed, before);
  }

  private static void standbyReturns(PlacedCluster placed) {
    placed.cluster.fromFiles = true;
    Collections.fill(placed.prefer, List.of("n1"));
    placed.startAll();
    SimNode standby = placed.cluster.nodes.getLast();
    boolean carrier = placed.random.nextBoolean();
    placed.cluster.faults.cut(standby.index);
    placed.cluster.link(standby, carrier);
    placed.cluster.runMillis(placed.random.nextLong(1_000, 4_000));

    placed.cluster.faults.heal();
    placed.cluster.link(standby, true);
    int silentMillis = 0;
    for (int millis = 0; millis < 2_000; millis++) {
      placed.cluster.runMillis(1);
      assertThat(standby.published()).isEmpty();
      silentMillis += placed.answering(placed.cluster.ips.getFirst()).isEmpty() ? 1 : 0;
    }
    assertThat(silentMillis).isZero();
    assertBestOwns(placed);
  }

  private static void partition(PlacedCluster placed) {
    placed.failback = Preference.NEVER;
    placed.startAll();
    Cluster cluster = placed.cluster;
    boolean segment = placed.random.nextBoolean();
    List<List<String>> sides = List.of(new ArrayList<>(), new ArrayList<>());
    for (int i = 0; i < placed.size; i++) {
      int side = placed.random.nextInt(2);
      cluster.say(SimNode.nameOf(i) + " is on side " + side + (segment ? "" : " for datagrams"));
      cluster.faults.place(i, segment ? side : Faults.CLIENT_SIDE);
      cluster.faults.part(i, side);
      sides.get(side).add(SimNode.nameOf(i));
    }
    int millis = placed.random.nextInt(100, 5_000);
    cluster.runMillis(millis);
    placed.setHealth(placed.random.nextInt(placed.size), placed.oneOf(ServiceHealth.values()));
    cluster.runMillis(placed.random.nextInt(50, 500));
    List<String> larger = sides.get(2 * sides.get(0).size() > placed.size ? 0 : 1);
    SortedMap<ServiceIp, String> ofMajority = new TreeMap<>();
    for (SimNode node : cluster.nodes) {
      if (millis > 1_500 && 2 * larger.size() > placed.size && larger.contains(node.name)) {
        node.published().forEach(ip -> ofMajority.put(ip, node.name));
      }
    }
    cluster.say("heal");
    cluster.faults.heal();
    cluster.runMillis(5_000);
    assertKept(placed, ofMajority);
    SortedMap<ServiceIp, String> owners = placed.agreedOwners();
    placed.strict = true;
    cluster.runMillis(4_000);
    assertThat(placed.agreedOwners()).isEqualTo(owners);
  }

  private static void edits(PlacedCluster placed) {
    placed.failback = Duration.ZERO;
    // Only the defaults can differ between nodes that share their services.
    placed.asDefaults |= !placed.cluster.fromFiles;
    placed.startAll();
    for (int round = 0; round < 5; round++) {
      int index = placed.random.nextInt(placed.size);
      placed.prefer.set(index, placed.someNodes());
      placed.reload(index);
      placed.cluster.runMillis(200);
      assertBestOwns(placed);
    }
    assertThat(placed.cluster.conflicts).isZero();
  }

  private static void assertBestOwns(PlacedCluster placed) {
    placed
        .agreedOwners()
        .forEach(
            (ip, owner) ->
                assertThat(owner).as(ip.text()).isEqualTo(placed.fittest(ip).getFirst()));
  }

  /** An owner may have lost its IP only to a healthier node. */
  private static void assertKept(PlacedCluster placed, SortedMap<ServiceIp, String> before) {
    SortedMap<ServiceIp, String> now = placed.agreedOwners();
    before.forEach(
        (ip, owner) -> {
          if (placed.fittest(ip).contains(owner)) {
            assertThat(now).containsEntry(ip, owner);
          }
        });
  }
}
