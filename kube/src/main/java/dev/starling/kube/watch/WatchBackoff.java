package dev.starling.kube.watch;

import java.util.random.RandomGenerator;

/**
 * The delays between the retries of a list or watch. They double up to a limit, so that the
 * speakers do not flood an API server that is failing.
 *
 * <p>When that server restarts, all speakers lose their watches at the same moment, and would retry
 * in step. Jitter shortens each delay by up to a half, which spreads their lists. {@code
 * WatchBackoffTest} shows the delays.
 */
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
