package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The setting {@code address}: where the kernels have the addresses, and when. */
class AddressSimTest {
  private static final Map<String, AddressMode> OWNER =
      Map.of("web", AddressMode.OWNER, "lock", AddressMode.OWNER);

  @Test
  void anAddressOnACardEndsOnTheOwnerAloneAlthoughKernelsAnswer() {
    simulate(
        Map.of("web", AddressMode.LINK, "lock", AddressMode.OWNER),
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.addresses.strict = true;
          cluster.addresses.kernelsAnswer = true;
          placed.startAll();
          for (int faults = 0; faults < 3; faults++) {
            int victim = placed.random.nextInt(placed.size);
            switch (placed.random.nextInt(4)) {
              case 0 -> cluster.kill(victim);
              case 1 -> cluster.faults.cut(victim);
              case 2 -> cluster.pause(victim, placed.random.nextLong(100, 3_500));
              default -> placed.setHealth(victim, ServiceHealth.DEMOTED);
            }
            cluster.runMillis(7_000);
            assertThat(placed.answering(cluster.ips.getFirst())).isNotEmpty();
            expectOnAnsweringNodes(placed);
            cluster.faults.heal();
            placed.health[victim] = ServiceHealth.HEALTHY;
            if (!cluster.nodes.get(victim).alive) {
              placed.start(victim);
            }
            placed.setHealth(victim, ServiceHealth.HEALTHY);
            cluster.runMillis(6_000);
            expectOnAnsweringNodes(placed);
          }
        });
  }

  @Test
  void aDrainLeavesNoMomentWithoutAnAnswerAndAnAddress() {
    simulate(
        OWNER,
        placed -> {
          Cluster cluster = placed.cluster;
          placed.startAll();
          ServiceIp ip = cluster.ips.getFirst();
          int owner = ownerOf(placed, ip);
          cluster.drain(owner, true);
          for (int millis = 0; millis < 600; millis++) {
            cluster.runMillis(1);
            assertThat(placed.answering(ip)).isNotEmpty().isSubsetOf(nodesWith(placed, ip));
            assertThat(millis > 200 || cluster.addresses.has(owner, ip)).isTrue();
          }
          expectOnAnsweringNodes(placed);
        });
  }

  @Test
  void aSlowOwnerKeepsItsAddressAndAStalledOneDoesNotRestoreIt() {
    simulate(
        OWNER,
        placed -> {
          Cluster cluster = placed.cluster;
          placed.startAll();
          ServiceIp ip = cluster.ips.getFirst();
          int owner = ownerOf(placed, ip);
          cluster.pause(owner, 6_000);
          cluster.runMillis(3_900);
          assertThat(cluster.addresses.has(owner, ip)).isTrue();
          cluster.runMillis(1_200);
          cluster.faults.cut(owner);
          for (int step = 0; step < 52; step++) {
            assertThat(cluster.addresses.has(owner, ip)).isFalse();
            cluster.runMillis(20);
          }
        });
  }

  @Test
  void healthyKeepsTheAddressOnHealthyCandidatesAndOnTheOwner() {
    simulate(
        Map.of("web", AddressMode.HEALTHY),
        placed -> {
          Cluster cluster = placed.cluster;
          ServiceIp ip = cluster.ips.getFirst();
          placed.startAll();
          assertThat(nodesWith(placed, ip)).hasSize(placed.size);
          assertThat(nodesWith(placed, cluster.uniqueIp)).isEmpty();

          placed.setHealth(0, ServiceHealth.DEMOTED);
          cluster.runMillis(1_600);
          assertThat(nodesWith(placed, ip)).hasSize(placed.size - 1).doesNotContain("n1");

          cluster.allow(new TreeSet<>(List.of("n1")), 1_000_000);
          cluster.runMillis(6_000);
          assertThat(nodesWith(placed, ip)).containsExactly("n1").isEqualTo(placed.answering(ip));

          cluster.configuration.addresses = Map.of();
          placed.reload(0);
          cluster.runMillis(10);
          assertThat(nodesWith(placed, ip)).isEmpty();
        });
  }

  @Test
  void aLateAddressThreadDelaysAPlannedMoveAndLosesNoPacket() {
    simulate(
        OWNER,
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.addresses.strict = true;
          placed.startAll();
          ServiceIp ip = cluster.ips.getFirst();
          int owner = ownerOf(placed, ip);
          cluster.addresses.lateMillis = 600;
          cluster.drain(owner, true);
          for (int millis = 0; millis < 900; millis++) {
            cluster.runMillis(1);
            assertThat(placed.answering(ip)).isNotEmpty().isSubsetOf(nodesWith(placed, ip));
          }
          assertThat(placed.answering(ip)).hasSize(1).doesNotContain(SimNode.nameOf(owner));
        });
  }

  @Test
  void hangingNetlinkDoesNotOutlastADrain() {
    simulate(
        OWNER,
        placed -> {
          Cluster cluster = placed.cluster;
          placed.startAll();
          ServiceIp ip = cluster.ips.getFirst();
          int owner = ownerOf(placed, ip);
          cluster.nodes.forEach(node -> cluster.addresses.hanging.add(node.index));
          cluster.drain(owner, true);
          cluster.runMillis(800);
          assertThat(placed.answering(ip)).hasSize(1).doesNotContain(SimNode.nameOf(owner));
        });
  }

  @Test
  void aNodeThatCannotAddTheAddressOwnsItOnlyAsTheLastResort() {
    simulate(
        OWNER,
        placed -> {
          Cluster cluster = placed.cluster;
          if (placed.random.nextBoolean()) {
            cluster.configuration.placement = _ -> PlacementRules.NONE;
          }
          ServiceIp ip = cluster.ips.getFirst();
          placed.startAll();
          cluster.addresses.denied.add(ownerOf(placed, ip));
          cluster.runMillis(3_000);
          assertThat(nodesWith(placed, ip)).hasSize(1).isEqualTo(placed.answering(ip));

          cluster.nodes.forEach(node -> cluster.addresses.denied.add(node.index));
          cluster.runMillis(5_000);
          assertThat(placed.answering(ip)).hasSize(1);
        });
  }

  private static void simulate(Map<String, AddressMode> modes, Consumer<PlacedCluster> history) {
    Consumer<PlacedCluster> prepared =
        placed -> {
          placed.cluster.fromFiles = true;
          placed.cluster.configuration.addresses = modes;
          placed.failback = Duration.ZERO;
          history.accept(placed);
        };
    assertThat(
            Histories.firstFailure(Seeds.share(50), seed -> PlacedCluster.run(seed, 2, prepared)))
        .isEmpty();
  }

  private static int ownerOf(PlacedCluster placed, ServiceIp ip) {
    return placed.cluster.nodes.stream()
        .filter(node -> node.answers(ip, placed.cluster.nowNanos()))
        .findFirst()
        .orElseThrow()
        .index;
  }

  private static List<String> nodesWith(PlacedCluster placed, ServiceIp ip) {
    return placed.cluster.nodes.stream()
        .filter(node -> placed.cluster.addresses.has(node.index, ip))
        .map(node -> node.name)
        .toList();
  }

  private static void expectOnAnsweringNodes(PlacedCluster placed) {
    for (ServiceIp ip : placed.cluster.ips) {
      assertThat(nodesWith(placed, ip)).as(ip.text()).isEqualTo(placed.answering(ip));
    }
  }
}
