package dev.starling.chaos.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The course of {@code bin/bench --headline}, which fits into a given time. The products that take
 * seconds to react get their faults side by side, while the beds for the other figures come to
 * rest. Those that react in milliseconds come last, each alone, and share the time that is left.
 *
 * @param limit for the whole run
 * @param runs how often each fault at most
 */
record Headline(Duration limit, int runs, double restMinutes, double loadMinutes) {
  /** The columns of the table, in order. */
  static final List<String> PRODUCTS =
      List.of(
          "starling-package",
          "starling-fast",
          "starling-kubernetes",
          "metallb",
          "metallb-fast",
          "keepalived-10ms",
          "keepalived-1s");

  static final Set<BenchFault> FAULTS = EnumSet.of(BenchFault.KILL, BenchFault.POWEROFF);

  /** Starting the beds side by side, the idle time, the stalls, the rollouts and the first cuts. */
  private static final Duration RESERVE = Duration.ofMinutes(8);

  /**
   * The two sensitive products get their rest and their load alone, and then all others together.
   */
  private static final int SHIFTS = 3;

  /** For a last round that takes longer than the one before. */
  private static final Duration SPARE = Duration.ofSeconds(20);

  /** One product that never gets steady must leave time for the others. */
  private static final Duration STEADY_LIMIT = Duration.ofSeconds(75);

  /** About the time for the faults of the fast products; not positive if the limit is too short. */
  Duration faultTime() {
    return limit.minus(RESERVE).minus(minutes(SHIFTS * (restMinutes + loadMinutes)));
  }

  /** Measures everything, and calls {@code save} whenever there are new figures. */
  void run(Bench bench, Path home, List<Product> products, Runnable save) {
    bench.limitWaits(STEADY_LIMIT);
    long end = System.nanoTime() + limit.minus(SPARE).toNanos();
    List<Product> slow = products.stream().filter(product -> product.isSlow(home)).toList();
    List<Product> fast = products.stream().filter(product -> !slow.contains(product)).toList();
    bench.sideBySide(
        new SideBySide(restMinutes, loadMinutes, products, SideBySide.FEW_CUTS),
        slow.stream()
            .<Runnable>map(each -> () -> bench.series(each, FAULTS, runs, minutes(restMinutes)))
            .toList(),
        save);
    for (int i = 0; i < fast.size(); i++) {
      save.run();
      Duration share = Duration.ofNanos(end - System.nanoTime()).dividedBy(fast.size() - i);
      bench.series(fast.get(i), FAULTS, runs, share);
    }
  }

  static Duration minutes(double minutes) {
    return Duration.ofMillis(Math.round(minutes * 60_000));
  }
}
