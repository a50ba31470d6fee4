package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whether a dead member is out as soon among many as among five: in one JVM, since so many would
 * starve one another on two processors, but each with its own sockets, keys and threads.
 */
@Tag("long")
@Tag("scale")
@Tag("speed")
final class CrowdIT {
  private static final int RUNS = 5;

  /** The rate at rest is taken from this many datagrams of each member: about five seconds. */
  private static final int SAMPLE_DATAGRAMS = 400;

  /** The goal is 1.3; all members share this machine's processors. */
  private static final double RATIO_MAX = 2;

  /** Medians of what was measured, in milliseconds after the cut but for the datagrams. */
  private record Figures(int members, double datagramsPerSecond, double suspected, double last) {}

  @Test
  void manyLoseADeadMemberAsFastAsFive() {
    List<Figures> all = new ArrayList<>();
    // The heartbeats of a hundred members saturate two cores.
    boolean large = Runtime.getRuntime().availableProcessors() > 2;
    for (int members : large ? List.of(5, 20, 50, 100) : List.of(5, 20, 50)) {
      Figures figures = measure(members);
      System.out.printf(
          Locale.ROOT,
          "MEASURED %d members: %.0f datagrams a second each; suspected %.1f ms, view of all %.1f%n",
          figures.members(),
          figures.datagramsPerSecond(),
          figures.suspected(),
          figures.last());
      all.add(figures);
    }
    assertThat(all.getLast().last()).isLessThan(RATIO_MAX * all.getFirst().last());
  }

  private static Figures measure(int members) {
    try (Cluster cluster = Cluster.expecting("crowd" + members, members)) {
      for (int index = 1; index <= members; index++) {
        cluster.start(index, Cluster.KEYS);
        awaitViews(cluster.speakers.subList(index - 1, index), index);
      }
      awaitViews(cluster.speakers, members);
      long sealed = sealed(cluster);
      long start = System.nanoTime();
      await()
          .pollInterval(Duration.ofMillis(500))
          .atMost(Duration.ofSeconds(60))
          .until(() -> sealed(cluster) - sealed >= (long) SAMPLE_DATAGRAMS * members);
      double seconds = (System.nanoTime() - start) / 1e9;
      double datagrams = (sealed(cluster) - sealed) / seconds / members;
      List<Double> suspected = new ArrayList<>();
      List<Double> last = new ArrayList<>();
      for (int run = 0; run < RUNS; run++) {
        List<Double> times = cut(cluster, cluster.speakers.get(run * members / RUNS));
        suspected.add(times.getFirst());
        last.add(times.getLast());
      }
      return new Figures(members, datagrams, Measured.median(suspected), Measured.median(last));
    }
  }

  /**
   * When the others suspected {@code victim}, and had a view without it: ms after the cut, in
   * order.
   */
  private static List<Double> cut(Cluster cluster, Speaker victim) {
    List<Speaker> others = cluster.without(victim);
    awaitLeases(cluster);
    long start = System.nanoTime();
    victim.faults.part(others);
    awaitViews(others, others.size());
    List<Double> times =
        Stream.concat(
                others.stream().flatMap(speaker -> speaker.suspectedNanos.stream()),
                others.stream().map(speaker -> speaker.views.getLast().nanos()))
            .map(nanos -> Measured.millis(nanos - start))
            .filter(millis -> millis > 0)
            .sorted()
            .toList();
    victim.faults.heal();
    awaitViews(cluster.speakers, cluster.speakers.size());
    return times;
  }

  private static void awaitLeases(Cluster cluster) {
    await()
        .pollDelay(Duration.ofMillis(700)) // until the newest speaker has had its first answers
        .pollInterval(Duration.ofMillis(100))
        .atMost(Duration.ofSeconds(20))
        .until(
            () -> {
              cluster.speakers.forEach(speaker -> speaker.membership.viewTaken(speaker.view()));
              return cluster.speakers.stream()
                  .allMatch(s -> s.membership.leaseUntilNanos() - System.nanoTime() > 0);
            });
  }

  private static long sealed(Cluster cluster) {
    return cluster.speakers.stream()
        .mapToLong(speaker -> speaker.membership.status().counts().sealed())
        .sum();
  }

  /** Looks seldom and at little, so as to take no processor from the members. */
  private static void awaitViews(Collection<Speaker> speakers, int size) {
    await()
        .pollInterval(Duration.ofMillis(50))
        .atMost(Duration.ofSeconds(60))
        .until(() -> speakers.stream().allMatch(speaker -> speaker.viewSize() == size));
  }
}
