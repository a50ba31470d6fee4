package dev.starling.kube.deadnode.hosts;

import dev.starling.core.step.time.Instants;

/** A countdown that is initially expired. */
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
