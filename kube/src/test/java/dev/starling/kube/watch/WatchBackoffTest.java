package dev.starling.kube.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WatchBackoffTest {
  @Test
  void pausesDoubleUpToALimitAndBeginAnew() {
    WatchBackoff backoff = new WatchBackoff(100, 500, new SplittableRandom(1));

    for (int round = 0; round < 2; round++) {
      assertThat(backoff.nextMillis()).isBetween(50L, 100L);
      assertThat(backoff.nextMillis()).isBetween(100L, 200L);
      assertThat(backoff.nextMillis()).isBetween(200L, 400L);
      assertThat(backoff.nextMillis()).isBetween(250L, 500L);
      assertThat(backoff.nextMillis()).isBetween(250L, 500L);
      backoff.reset();
    }
  }
}
