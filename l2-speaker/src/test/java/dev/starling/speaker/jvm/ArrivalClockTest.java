package dev.starling.speaker.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArrivalClockTest {
  private static final long MS = 1_000_000;

  private final ArrivalClock clock = new ArrivalClock();
  private long offsetNanos = 1_800_000_000_000L * MS;
  private long nowNanos = -100 * MS;

  /** Returns how much too late an arrival is dated that precedes a step. */
  private long errorAfter(long stepNanos) {
    long arrivedNanos = nowNanos + 10 * MS;
    long stampNanos = arrivedNanos + offsetNanos;
    offsetNanos += stepNanos;
    nowNanos += 50 * MS;
    clock.read(nowNanos + offsetNanos, nowNanos);
    long errorNanos = clock.arrivalNanos(stampNanos) - arrivedNanos;
    clock.emptied();
    return errorNanos;
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 90, -90, 5_000, -5_000, 3_600_000_000L, -3_600_000_000L})
  void noStepDatesAnArrivalTooEarly(long micros) {
    for (int i = 0; i < 9; i++) {
      assertThat(errorAfter(i == 3 || i == 6 ? micros * 1_000 : 0)).isBetween(0L, 40 * MS);
    }
    assertThat(errorAfter(0)).isBetween(0L, 2 * ArrivalClock.NOISE_NANOS);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void aDatagramThatOutwaitsFullBatchesIsStillDatedAtItsReading(int batches) {
    long stampNanos = nowNanos + offsetNanos;
    for (int i = 0; i < batches; i++) {
      nowNanos += 50 * MS;
      clock.read(nowNanos + offsetNanos + 30 * MS, nowNanos);
    }
    assertThat(clock.arrivalNanos(stampNanos)).isEqualTo(nowNanos);
  }
}
