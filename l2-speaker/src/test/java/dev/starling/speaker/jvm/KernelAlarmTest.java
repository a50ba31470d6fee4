package dev.starling.speaker.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.membership.Alarm;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class KernelAlarmTest {
  private final Alarm alarm = KernelAlarm.open().orElseThrow();

  @AfterEach
  void close() {
    alarm.close();
  }

  @Test
  void aDeadlineInThePastEndsTheWait() {
    long dueNanos = System.nanoTime() - 1_000_000;
    alarm.set(dueNanos);

    assertThat(endOf(startWaiting()) - dueNanos).isPositive();
  }

  @Test
  void anEarlierDeadlineEndsTheWait() {
    alarm.set(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
    CompletableFuture<Long> wait = startWaiting();
    assertStillWaits(wait);

    long dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(20);
    alarm.set(dueNanos);

    assertThat(endOf(wait) - dueNanos).isNotNegative();
  }

  @Test
  void aNewDeadlineReplacesOneThatHasPassed() {
    alarm.set(System.nanoTime());
    long dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1_050);
    alarm.set(dueNanos);

    assertThat(endOf(startWaiting()) - dueNanos).isNotNegative();
  }

  @Test
  void withoutADeadlineItWaitsForOne() {
    alarm.set(System.nanoTime());
    alarm.set(Long.MAX_VALUE);
    CompletableFuture<Long> wait = startWaiting();
    assertStillWaits(wait);

    long dueNanos = System.nanoTime();
    alarm.set(dueNanos);

    assertThat(endOf(wait) - dueNanos).isNotNegative();
  }

  private CompletableFuture<Long> startWaiting() {
    return CompletableFuture.supplyAsync(
        () -> {
          alarm.await();
          return System.nanoTime();
        },
        task -> Thread.ofPlatform().daemon().start(task));
  }

  private static void assertStillWaits(CompletableFuture<Long> wait) {
    assertThatThrownBy(() -> wait.get(100, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
  }

  private static long endOf(CompletableFuture<Long> wait) {
    return wait.orTimeout(30, TimeUnit.SECONDS).join();
  }
}
