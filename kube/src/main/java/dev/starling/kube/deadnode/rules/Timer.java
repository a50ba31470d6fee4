package dev.starling.kube.deadnode.rules;

import dev.starling.core.step.time.Instants;

/** A countdown that is initially expired. */
final class Timer {
  private long endNanos = Instants.NEVER;

  void start(long nanos, long millis) {
    endNanos = Instants.after(nanos, millis);
  }

  void stop() {
    endNanos = Instants.NEVER;
  }

  boolean isRunning(long nowNanos) {
    return endNanos != Instants.NEVER && !Instants.hasCome(endNanos, nowNanos);
  }

  long remainingMillis(long nowNanos) {
    return isRunning(nowNanos) ? Instants.millisBetween(nowNanos, endNanos) : 0;
  }
}
