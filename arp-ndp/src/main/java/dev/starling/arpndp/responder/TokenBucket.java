package dev.starling.arpndp.responder;

import java.time.Duration;

/**
 * A rate limiter that stores only the time at which the bucket is full again (the virtual
 * scheduling algorithm). Not thread-safe. Tolerates clock wraparound.
 */
public final class TokenBucket {
  private final long intervalNanos;
  private final long burstNanos;
  private long fullAtNanos;
  private boolean used;

  /**
   * A full bucket.
   *
   * @param perSecond tokens that come back each second, 1 to 1,000,000,000
   * @param burst tokens that it holds, at least 1
   */
  public TokenBucket(int perSecond, int burst) {
    this(Duration.ofNanos(perSecond < 1 ? 0 : 1_000_000_000L / perSecond), burst);
  }

  /** A full bucket that regains one token in each {@code interval}. */
  public TokenBucket(Duration interval, int burst) {
    if (!interval.isPositive() || burst < 1) {
      throw new IllegalArgumentException("the rate and the burst must be positive");
    }
    intervalNanos = interval.toNanos();
    burstNanos = intervalNanos * burst;
  }

  /** Takes one token, if there is one. */
  public boolean take(long nowNanos) {
    return take(1, nowNanos);
  }

  /** Takes {@code tokens}, all or none; never more than the burst. */
  public boolean take(int tokens, long nowNanos) {
    long from = used && fullAtNanos - nowNanos > 0 ? fullAtNanos : nowNanos;
    long full = from + tokens * intervalNanos;
    if (full - nowNanos > burstNanos) {
      return false;
    }
    fullAtNanos = full;
    used = true;
    return true;
  }

  /** The earliest time, {@code nowNanos} or later, at which {@code tokens} can be taken. */
  public long availableAtNanos(int tokens, long nowNanos) {
    if (!used) {
      return nowNanos;
    }
    long at = fullAtNanos + tokens * intervalNanos - burstNanos;
    return at - nowNanos > 0 ? at : nowNanos;
  }
}
