package dev.starling.speaker.report.node;

import static dev.starling.speaker.report.node.ProblemSource.published;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.core.step.problems.Problem;
import dev.starling.speaker.loop.SlowTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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
    var monitor =
        monitor(List.of(published(() -> many), published(failing), published(() -> List.of(LAST))));
    monitor.poll(0);
    assertThat(monitor.current()).hasSize(ProblemMonitor.MAX_PER_SOURCE + 1).endsWith(LAST);
  }

  @Test
  void aReaderDoesNotWaitForTheTimerToSeeANewProblem() {
    List<Problem> source = new ArrayList<>();
    var monitor = monitor(List.of(published(() -> source)));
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
        var monitor = monitor(List.of(new ProblemSource(blocking, () -> false)))) {
      monitor.start(timer);
      timer.add(ticks::incrementAndGet);
      await().until(() -> ticks.get() > 0 && driver.hasQueuedThreads());
      assertThat(monitor.current()).isEmpty();
      driver.release(100);
      await().untilAsserted(() -> assertThat(monitor.current()).containsExactly(LAST));
    }
  }

  @Test
  void aNoteIsNoProblem() {
    var note = new Problem("ping_not_answered", "", "No ping.", "None.");
    var monitor = monitor(List.of(published(() -> List.of(note, LAST))));

    monitor.poll(0);

    assertThat(monitor.current()).containsExactly(LAST);
    assertThat(monitor.notes()).containsExactly(note);
  }

  @Test
  void aProblemEndsWhenItsSourceDropsIt() {
    List<Problem> source = new ArrayList<>(List.of(LAST, LAST));
    var monitor = monitor(List.of(published(() -> source)));
    monitor.poll(0);
    assertThat(monitor.current()).containsExactly(LAST);
    source.clear();
    monitor.poll(1);
    assertThat(monitor.current()).isEmpty();
  }

  @Test
  void quietSourcesArePolledOnlyForTheAudit() {
    var monitor = monitor(List.of(published(List::of)));
    assertThat(tickNeedsPoll(monitor)).isTrue();
    monitor.poll(0);
    for (int tick = 0; tick < ProblemMonitor.QUIET_TICKS_MAX; tick++) {
      assertThat(tickNeedsPoll(monitor)).isFalse();
    }
    assertThat(tickNeedsPoll(monitor)).isTrue();
  }

  @Test
  void aCauseIsPolledFromItsFirstTickUntilAPollHasSeenItsEnd() {
    var quiet = new AtomicBoolean(true);
    var monitor = monitor(List.of(new ProblemSource(List::of, quiet::get)));
    monitor.poll(0);
    quiet.set(false);
    assertThat(tickNeedsPoll(monitor)).isTrue();
    monitor.poll(1);
    quiet.set(true);
    assertThat(tickNeedsPoll(monitor)).isTrue();
    monitor.poll(2);
    assertThat(tickNeedsPoll(monitor)).isFalse();
  }

  @Test
  void thePollsGoOnUntilTheLogHasToldEveryEnd() {
    List<Problem> source = new ArrayList<>();
    IntStream.range(0, 40).forEach(i -> source.add(new Problem("many", "n" + i, "Many.", "")));
    var monitor = monitor(List.of(published(() -> source)));
    monitor.poll(0);
    source.clear();
    monitor.poll(1);
    assertThat(tickNeedsPoll(monitor)).isTrue();
    monitor.poll(TimeUnit.MINUTES.toNanos(2));
    assertThat(tickNeedsPoll(monitor)).isFalse();
  }

  private static ProblemMonitor monitor(List<ProblemSource> sources) {
    return new ProblemMonitor(sources, problem -> problem.cause().equals("ping_not_answered"));
  }

  private static boolean tickNeedsPoll(ProblemMonitor monitor) {
    monitor.countTick();
    return monitor.isPollDue();
  }
}
