package dev.starling.kube.deadnode.hosts;

import dev.starling.core.step.time.Instants;

/**
 * A countdown that is initially expired. The rules about dead nodes use it for pauses and for
 * evidence that goes stale, such as "the host was silent in the last 2 s".
 *
 * <p>It has no thread and reads no clock. The caller passes the time, so the rules stay pure, and a
 * simulation can run hours of them at once.
 */
public final class Timer {
  private long endNanos = Instants.NEVER;

  public void start(long nanos, long millis) {
    endNanos = Instants.after(nanos, millis);
  }

  public void stop() {
    endNanos = Instants.NEVER;
  }

  public boolean isRunning(long nowNanos) {
    return endNanos != Instants.NEVER && !Instants.hasCome(endNanos, nowNanos);
  }

  public long remainingMillis(long nowNanos) {
    return isRunning(nowNanos) ? Instants.millisBetween(nowNanos, endNanos) : 0;
  }
}
