package dev.starling.speaker.report.overview;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LoopCacheTest {
  private static final long MS = 1_000_000;

  private long nowMillis;
  private long lagMillis;
  private int readings;
  private Runnable duringWait = () -> {};
  private final LoopCache<Integer> cache =
      new LoopCache<>(
          () -> nowMillis * MS,
          (_, wait) -> {
            duringWait.run();
            nowMillis += Math.min(lagMillis, wait.toMillis());
            return lagMillis > wait.toMillis()
                ? null
                : new LoopCache.Reading<>(++readings, 200 * MS);
          });

  @Test
  void requestsShareAValueWhileItIsFresh() {
    assertThat(getAfter(0)).isEqualTo(1);
    assertThat(getAfter(199)).isEqualTo(1);
    assertThat(getAfter(1)).isEqualTo(2);
  }

  @Test
  void aBusyLoopFailsNoRequestAndTheValueStillAdvances() {
    lagMillis = 1_200;
    assertThat(Stream.generate(() -> getAfter(500)).limit(7)).containsExactly(1, 1, 1, 2, 2, 2, 3);
  }

  @Test
  void aStuckLoopGivesNoOldValueAndQueuedRequestsShareOneWait() {
    getAfter(0);
    lagMillis = Long.MAX_VALUE;

    assertThat(getAfter(2_500)).isNull();
    assertThat(getAfter(0)).isNull();
    assertThat(nowMillis).isEqualTo(5_500);
    lagMillis = 0;
    assertThat(getAfter(200)).isEqualTo(2);
  }

  @Test
  void aValueThatIsClearedDuringAWaitDoesNotComeBack() {
    getAfter(0);
    lagMillis = 1_000;
    duringWait = cache::clear;
    getAfter(200);

    assertThat(getAfter(0)).isEqualTo(2);
  }

  private @Nullable Integer getAfter(long millis) {
    nowMillis += millis;
    return cache.get();
  }
}
