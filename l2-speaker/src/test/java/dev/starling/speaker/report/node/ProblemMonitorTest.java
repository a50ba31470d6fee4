package dev.starling.speaker.report.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.membership.Problem;
import dev.starling.speaker.loop.SlowTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class ProblemMonitorTest {
  private static final Problem LAST = new Problem("last", "", "Last.", "None.");

  @Test
  void aSourceWithManyProblemsOrAnExceptionHidesNoOther() {
    List<Problem> many =
        IntStream.range(0, 500).mapToObj(i -> new Problem("many", "n" + i, "", "")).toList();
    Supplier<List<Problem>> failing =
        () -> {
          throw new IllegalStateException("expected by the test");
        };
    var monitor = new ProblemMonitor(List.of(() -> many, failing, () -> List.of(LAST)));
    monitor.poll(0);
    assertThat(monitor.current()).hasSize(ProblemMonitor.MAX_PER_SOURCE + 1).endsWith(LAST);
  }

  @Test
  void aReaderDoesNotWaitForTheTimerToSeeANewProblem() {
    List<Problem> source = new ArrayList<>();
    var monitor = new ProblemMonitor(List.of(() -> source));
    var stopped = new SlowTimer(_ -> {});
    stopped.close();
    monitor.start(stopped);
    monitor.poll(System.nanoTime() - ProblemMonitor.FRESH_NANOS - 1);
    source.add(LAST);

    await().untilAsserted(() -> assertThat(monitor.current()).containsExactly(LAST));
    monitor.close();
  }

  @Test
  void aBlockedSourceStopsNeitherTheTimerNorAReader() {
    var driver = new Semaphore(0);
    Supplier<List<Problem>> blocking =
        () -> {
          driver.acquireUninterruptibly();
          return List.of(LAST);
        };
    var ticks = new AtomicInteger();
    try (var timer = new SlowTimer(_ -> {});
        var monitor = new ProblemMonitor(List.of(blocking))) {
      monitor.start(timer);
      timer.add(ticks::incrementAndGet);
      await().until(() -> ticks.get() > 0 && driver.hasQueuedThreads());
      assertThat(monitor.current()).isEmpty();
      driver.release(100);
      await().untilAsserted(() -> assertThat(monitor.current()).containsExactly(LAST));
    }
  }

  @Test
  void aProblemEndsWhenItsSourceDropsIt() {
    List<Problem> source = new ArrayList<>(List.of(LAST, LAST));
    var monitor = new ProblemMonitor(List.of(() -> source));
    monitor.poll(0);
    assertThat(monitor.current()).containsExactly(LAST);
    source.clear();
    monitor.poll(1);
    assertThat(monitor.current()).isEmpty();
  }
}
