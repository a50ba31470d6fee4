package dev.starling.sim;

import dev.starling.histories.script.Script;
import dev.starling.histories.search.Search;
import dev.starling.histories.search.Subject;
import dev.starling.histories.search.Violation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** The part {@code cluster} of {@code bin/search}: the histories of {@link ClusterSimTest}. */
final class ClusterSearch implements Subject {
  public static void main(String[] arguments) throws IOException, InterruptedException {
    System.exit(Search.run(new ClusterSearch(), arguments));
  }

  @Override
  public Played draw(long seed) {
    // The remainder by 4 selects the scenario, so each scenario meets the stall grace.
    return Scenarios.explore(seed, seed % 5 == 0 ? it -> withStallGrace(it, seed) : _ -> {});
  }

  static void withStallGrace(Cluster cluster, long seed) {
    var random = new SplittableRandom(~seed);
    // Most faults of the scenarios outlast the shorter grace only.
    cluster.stallNanos = random.nextBoolean() ? 1_000_000_000L : 3_000_000_000L;
    cluster.configuration.unique = random.nextBoolean();
    if (random.nextInt(4) == 0) {
      cluster.kernels.filtering.add(random.nextInt(cluster.nodes.size()));
    }
  }

  @Override
  public List<Violation> play(Script script) {
    throw new UnsupportedOperationException("these histories have no script");
  }

  @Override
  public int jobs() {
    return Runtime.getRuntime().availableProcessors();
  }

  @Override
  public Duration limit() {
    return Duration.ofMinutes(2);
  }
}
