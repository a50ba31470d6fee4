package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.starling.core.Note;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The speakers report each time in which no node has answered for an IP, and no other time. */
class VacancySimTest {
  @Test
  void theSurvivorReportsHowLongAQuorumWasMissing() {
    simulate(
        placed -> {
          Cluster cluster = placed.cluster;
          int first = placed.random.nextInt(3);
          cluster.kill(first);
          cluster.kill((first + 1) % 3);
          long millis = silentMillis(placed, cluster.uniqueIp, 18_000);
          placed.start(first);
          millis += silentMillis(placed, cluster.uniqueIp, 20_000);

          assertThat(millis).isGreaterThan(17_000);
          assertThat(
                  reported(cluster, cluster.uniqueIp).stream().mapToLong(it -> it).max().orElse(0))
              .isCloseTo(millis, within(500L));
        });
  }

  @Test
  void theOldOwnerReportsHowLongASlowFailbackHasTaken() {
    simulate(
        placed -> {
          Cluster cluster = placed.cluster;
          ServiceIp ip = cluster.ips.getFirst();
          String owner = placed.answering(ip).getFirst();
          int index =
              cluster.nodes.stream()
                  .filter(it -> it.name.equals(owner))
                  .findAny()
                  .orElseThrow()
                  .index;
          cluster.drain(index, true);
          cluster.runMillis(2_000);
          // The returning node stalls between its offer and its claim.
          cluster.drain(index, false);
          cluster.pause(index, 150);
          long millis = silentMillis(placed, ip, 3_000);

          assertThat(reported(cluster, ip))
              .singleElement()
              .satisfies(it -> assertThat(it).isCloseTo(millis, within(30L)));
        });
  }

  @Test
  void aNodeThatWasCutOffReportsNothingAboutTheOtherSide() {
    simulate(
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.faults.cut(placed.random.nextInt(3));
          long millis = silentMillis(placed, cluster.uniqueIp, 15_000);
          cluster.faults.heal();
          long most = millis + silentMillis(placed, cluster.uniqueIp, 25_000) + 500;

          assertThat(reported(cluster, cluster.uniqueIp)).allMatch(it -> it <= most);
        });
  }

  @Test
  void aPromptHandoverIsNoVacancy() {
    simulate(
        placed -> {
          int node = placed.random.nextInt(3);
          placed.cluster.drain(node, true);
          placed.cluster.runMillis(2_000);
          placed.cluster.drain(node, false);
          placed.cluster.runMillis(15_000);

          assertThat(placed.cluster.vacancies).isEmpty();
        });
  }

  /** Runs the cluster, and returns for how much of that time no node has answered for the IP. */
  private static long silentMillis(PlacedCluster placed, ServiceIp ip, long millis) {
    long silent = 0;
    for (long passed = 0; passed < millis; passed += 10) {
      placed.cluster.runMillis(10);
      silent += placed.answering(ip).isEmpty() ? 10 : 0;
    }
    return silent;
  }

  private static List<Long> reported(Cluster cluster, ServiceIp ip) {
    return cluster.vacancies.stream()
        .filter(it -> it.ips().contains(ip.text()))
        .map(Note.Vacancy::millis)
        .toList();
  }

  private static void simulate(Consumer<PlacedCluster> history) {
    Consumer<PlacedCluster> atRest =
        placed -> {
          placed.failback = Duration.ZERO;
          placed.startAll();
          placed.cluster.runMillis(12_000);
          placed.cluster.vacancies.clear();
        };
    assertThat(
            Histories.firstFailure(
                Seeds.share(20), seed -> PlacedCluster.run(seed, 3, 3, atRest.andThen(history))))
        .isEmpty();
  }
}
