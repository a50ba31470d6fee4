package dev.starling.chaos.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The course of {@code bin/bench --summary}, which measures each figure of the README's table
 * {@code runs} times. As in {@link Headline}, the slow products get their faults side by side while
 * the idle beds come to rest, and each fast product has the machine to itself.
 */
record Summary(int runs, double restMinutes) {
  static final String STARLING = "starling-package";
  static final String FAST_STARLING = "starling-fast";
  static final String METALLB = "metallb";
  static final String KEEPALIVED = "keepalived-1s";
  static final String FAST_KEEPALIVED = "keepalived-10ms";
  static final List<String> PRODUCTS =
      List.of(STARLING, FAST_STARLING, METALLB, KEEPALIVED, FAST_KEEPALIVED);

  /** Longer than a run of MetalLB whose members must find each other again after both faults. */
  private static final Duration RUN_LIMIT = Duration.ofMinutes(4);

  /** Measures everything, and calls {@code save} whenever there are new figures. */
  void run(Bench bench, Path home, List<Product> products, Runnable save) {
    Consumer<Product> faults =
        product -> {
          bench.series(product, Headline.FAULTS, runs, RUN_LIMIT.multipliedBy(runs));
          bench.resets(product, runs);
          save.run();
        };
    List<Product> slow = products.stream().filter(product -> product.isSlow(home)).toList();
    bench.idlePeriods(
        restMinutes, runs, slow.stream().<Runnable>map(each -> () -> faults.accept(each)).toList());
    save.run();
    products.stream().filter(product -> !slow.contains(product)).forEach(faults);
  }
}
