package dev.starling.speaker.connections.kernel;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.speaker.routine.Routine;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class UpkeepTest {
  private final CompletableFuture<Boolean> kernelAnswers = new CompletableFuture<>();
  private final AtomicBoolean ended = new AtomicBoolean();
  private final Upkeep upkeep = new Upkeep("late");

  private void start() {
    upkeep.start(
        new Upkeep.Keeper() {
          @Override
          public long apply() {
            var _ = kernelAnswers.join();
            return Routine.UNTIL_WOKEN;
          }

          @Override
          public void close() {
            ended.set(true);
          }
        });
  }

  @Test
  void aStopWaitsForALateThreadToApplyItsLastRules() throws InterruptedException {
    start();
    var _ = kernelAnswers.completeOnTimeout(true, 800, MILLISECONDS);

    upkeep.close(System.nanoTime() + SECONDS.toNanos(60));

    assertThat(ended).isTrue();
  }

  @Test
  void aStuckThreadHoldsAStopUpOnlyUntilTheLimit() throws InterruptedException {
    start();

    upkeep.close(System.nanoTime() + MILLISECONDS.toNanos(600));

    assertThat(ended).isFalse();
    kernelAnswers.complete(true);
  }
}
