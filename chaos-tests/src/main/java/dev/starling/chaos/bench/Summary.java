package dev.starling.chaos.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The course of {@code bin/bench --summary}, which measures the figures of the README's table. As
 * in {@link Headline}, the slow products get their crashes side by side while the idle beds come to
 * rest, and each fast product has the machine to itself. The last release has no column, so it gets
 * only the rest and the first cuts.
 *
 * @param runs how many first cuts and crashes; a slow product gets the crashes that fit the rest
 */
record Summary(int runs, double restMinutes) {
  static final String STARLING = "starling-package";
  static final String FAST_STARLING = "starling-fast";
  static final String METALLB = "metallb";
  static final String FAST_METALLB = "metallb-fast";
  static final String KEEPALIVED = "keepalived-1s";
  static final String FAST_KEEPALIVED = "keepalived-10ms";
  static final List<String> PRODUCTS =
      List.of(STARLING, FAST_STARLING, METALLB, FAST_METALLB, KEEPALIVED, FAST_KEEPALIVED);

  /** What {@code --baseline} adds. Two clusters with short timers would fill two cores at rest. */
  static final List<String> BASELINES =
      List.of("starling-baseline", "starling-kubernetes-baseline");

  private static final Set<BenchFault> CRASH = Set.of(BenchFault.KILL);

  /** A crash and its repair take a few seconds, unless the members must find each other again. */
  private static final Duration RUN_LIMIT = Duration.ofSeconds(15);

  /** Measures everything, and calls {@code save} whenever there are new figures. */
  void run(Bench bench, Path home, List<Product> products, Runnable save) {
    List<Product> columns = products.stream().filter(product -> !product.isBaseline()).toList();
    List<Product> slow = columns.stream().filter(product -> product.isSlow(home)).toList();
    Duration rest = Headline.minutes(restMinutes);
    bench.sideBySide(
        new SideBySide(restMinutes, 0, columns, runs),
        slow.stream().<Runnable>map(each -> () -> bench.series(each, CRASH, runs, rest)).toList(),
        save);
    for (Product product : columns) {
      if (!slow.contains(product)) {
        bench.series(product, CRASH, runs, RUN_LIMIT.multipliedBy(runs));
        save.run();
      }
    }
  }
}
