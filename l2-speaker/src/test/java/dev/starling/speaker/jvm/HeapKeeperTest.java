package dev.starling.speaker.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapKeeperTest {
  private static final long MIB = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofMillis(200);

  private final List<String> calls = new ArrayList<>();
  private long heap = 30 * MIB;
  private boolean calm = true;
  private boolean spareCore = true;
  private boolean interrupted;

  private final HeapKeeper keeper =
      new HeapKeeper(
          () -> calm,
          ahead -> calls.add(ahead ? "warn" : "all clear"),
          TIMEOUT,
          new HeapKeeper.Jvm() {
            @Override
            public long heapBytes() {
              return heap;
            }

            @Override
            public long heapBytesMax() {
              return 64 * MIB;
            }

            @Override
            public boolean hasSpareCore() {
              return spareCore;
            }

            @Override
            public long collect() {
              calls.add("collect");
              heap = 10 * MIB;
              return 20_000_000;
            }

            @Override
            public void sleep(Duration time) throws InterruptedException {
              if (interrupted) {
                throw new InterruptedException();
              }
              calls.add(time.equals(TIMEOUT) ? "wait a timeout" : "retry");
            }
          });

  @BeforeEach
  void collectAfterTheStart() throws InterruptedException {
    keeper.collect();
    assertThat(calls).containsExactly("collect");
    calls.clear();
  }

  @Test
  void theThreadWakesInEveryFifthSecondAndWhenTheHeapHasChanged() {
    List<Integer> woken = new ArrayList<>();
    for (int second = 1; second <= 10; second++) {
      heap += second == 7 ? MIB : 0;
      if (keeper.tick()) {
        woken.add(second);
      }
    }

    assertThat(woken).containsExactly(1, 5, 7, 10);
  }

  @Test
  void aGrownHeapIsCollectedOnceItHasStoppedGrowing() throws InterruptedException {
    heap = 15 * MIB;
    keeper.check(5, false);
    keeper.check(9, false);
    assertThat(calls).isEmpty();

    keeper.check(10, false);
    keeper.check(15, false);
    keeper.check(20, false);
    assertThat(calls).containsExactly("collect");
  }

  @Test
  void aHintCollectsAtOnceButOnlyAGrownHeap() throws InterruptedException {
    keeper.check(1, true);
    assertThat(calls).isEmpty();

    heap = 18 * MIB;
    keeper.check(2, true);
    assertThat(calls).containsExactly("collect");
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void aBusySpeakerOrHostIsNotPaused(boolean isCalm, boolean hasCore) throws InterruptedException {
    calm = isCalm;
    spareCore = hasCore;
    heap = 18 * MIB;

    keeper.check(1, true);

    assertThat(calls).hasSize(10).doesNotContain("collect", "warn");
  }

  @Test
  void aNearlyFullHeapIsCollectedOnABusyHostAfterAWarning() throws InterruptedException {
    calm = false;
    spareCore = false;
    heap = 40 * MIB;

    keeper.check(1, false);

    assertThat(calls)
        .containsExactly("warn", "wait a timeout", "collect", "wait a timeout", "all clear");
  }

  @Test
  void anInterruptedWarningIsWithdrawn() {
    heap = 40 * MIB;
    interrupted = true;

    assertThatThrownBy(() -> keeper.check(1, false)).isInstanceOf(InterruptedException.class);

    assertThat(calls).containsExactly("warn", "all clear");
  }
}
