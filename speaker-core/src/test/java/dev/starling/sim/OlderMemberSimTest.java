package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.wire.Protocol;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeded;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** One member declares an older protocol, in a cluster whose settings need the peers' fields. */
class OlderMemberSimTest {

  @Seeded(40)
  void theSpeakersStandAsideUntilTheOldMemberIsUpgraded(long seed) {
    simulate(
        seed,
        placed -> {
          SimNode old = replace(placed, placed.random.nextInt(placed.size), Protocol.EARLIER);
          assertStandAside(placed, old);

          replace(placed, old.index, Protocol.CURRENT);
          assertServeAsUsual(placed);
        });
  }

  @Seeded(20)
  void aSpeakerThatStartsBesideTheOldMemberTakesNothing(long seed) {
    simulate(
        seed,
        placed -> {
          SimNode old = replace(placed, 0, Protocol.EARLIER);
          replace(placed, 1, Protocol.CURRENT);

          assertStandAside(placed, old);
        });
  }

  @Seeded(20)
  void theSpeakersTakeOverWhenTheOldMemberDiesAndStandAsideAfterAMerge(long seed) {
    simulate(
        seed,
        placed -> {
          SimNode old = replace(placed, 0, Protocol.EARLIER);
          // Each side of a partition may serve an available IP.
          placed.strict = false;
          placed.cluster.faults.cut(old.index);
          placed.cluster.runMillis(4_000);
          assertThat(placed.answering(placed.cluster.ips.getFirst()))
              .filteredOn(name -> !name.equals(old.name))
              .hasSize(1);

          placed.cluster.faults.heal();
          placed.cluster.runMillis(6_000);
          assertStandAside(placed, old);
        });
  }

  @Seeded(10)
  void aMemberOfTheOldestSupportedReleaseTakesPart(long seed) {
    simulate(
        seed,
        placed -> {
          replace(placed, 0, Protocol.OLDEST);

          assertServeAsUsual(placed);
          assertThat(placed.cluster.nodes.get(1).speaker.outdatedNodes()).containsExactly("n1");
        });
  }

  private static void simulate(long seed, Consumer<PlacedCluster> history) {
    PlacedCluster.run(
        seed,
        2,
        7,
        placed -> {
          placed.failback = Duration.ZERO;
          placed.startAll();
          placed.strict = true;
          history.accept(placed);
        });
  }

  private static SimNode replace(PlacedCluster placed, int index, Protocol protocol) {
    placed.cluster.kill(index);
    placed.cluster.runMillis(1_000 + placed.random.nextInt(500));
    placed.start(index);
    SimNode node = placed.cluster.nodes.get(index);
    node.protocol = protocol;
    placed.cluster.runMillis(6_000);
    return node;
  }

  private static void assertStandAside(PlacedCluster placed, SimNode old) {
    for (ServiceIp ip : placed.cluster.ips) {
      assertThat(placed.answering(ip)).containsExactly(old.name);
    }
    for (SimNode node : placed.cluster.nodes) {
      if (node.index != old.index) {
        assertThat(node.speaker.knowsOwners()).as("%s may run onRelease", node.name).isTrue();
        assertThat(node.speaker.diagnosis().problems())
            .extracting(Problem::cause, Problem::peer)
            .containsExactly(tuple("member_too_old", old.name));
      }
    }
  }

  private static void assertServeAsUsual(PlacedCluster placed) {
    for (ServiceIp ip : placed.cluster.ips) {
      assertThat(placed.answering(ip)).isEqualTo(List.of(placed.fittest(ip).getFirst()));
    }
    placed.cluster.nodes.forEach(node -> assertThat(node.speaker.diagnosis().problems()).isEmpty());
  }
}
