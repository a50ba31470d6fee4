package dev.starling.kube.watch;

import java.util.random.RandomGenerator;

/** Exponential backoff. Jitter shortens each delay by up to a half. */
final class WatchBackoff {
  private final long firstMillis;
  private final long maxMillis;
  private final RandomGenerator random;
  private long nextMillis;

  WatchBackoff(long firstMillis, long maxMillis, RandomGenerator random) {
    this.firstMillis = firstMillis;
    this.maxMillis = maxMillis;
    this.random = random;
    nextMillis = firstMillis;
  }

  long nextMillis() {
    long pause = nextMillis;
    nextMillis = Math.min(maxMillis, nextMillis * 2);
    return pause - random.nextLong(pause / 2 + 1);
  }

  void reset() {
    nextMillis = firstMillis;
  }
}
