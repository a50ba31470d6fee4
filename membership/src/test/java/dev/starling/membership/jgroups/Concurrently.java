package dev.starling.membership.jgroups;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Runs cases that mostly wait for timeouts side by side, and reports each as a test. */
final class Concurrently {
  private static final int THREADS = 12;

  private Concurrently() {}

  static <T> Stream<DynamicTest> run(List<T> cases, Function<T, String> name, Consumer<T> test) {
    List<DynamicTest> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      for (T each : cases) {
        Future<?> result = threads.submit(() -> test.accept(each));
        results.add(DynamicTest.dynamicTest(name.apply(each), result::get));
      }
    }
    return results.stream();
  }
}
