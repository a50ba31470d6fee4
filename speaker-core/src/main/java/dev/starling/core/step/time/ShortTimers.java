package dev.starling.core.step.time;

/**
 * The settings {@code detection.interval} and {@code detection.timeout}, where that timeout is
 * shorter than the one of the heartbeats. They then apply to the probes of the owners' kernels.
 */
public record ShortTimers(long intervalNanos, long timeoutNanos) {
  /**
   * Returns how many probes in a row a dead host misses. The first and the last are a timeout
   * apart, so a host that is out of reach for less than that misses fewer.
   */
  public int misses() {
    return (int) Math.ceilDiv(timeoutNanos, intervalNanos) + 1;
  }

  /** Returns the time between two probes: the interval, shortened to divide the timeout. */
  public long gapNanos() {
    return Math.ceilDiv(timeoutNanos, misses() - 1);
  }
}
