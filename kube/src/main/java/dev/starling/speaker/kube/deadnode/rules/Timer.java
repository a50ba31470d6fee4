package dev.starling.speaker.kube.deadnode.rules;

import dev.starling.speaker.core.time.Instants;

/** A period that is running or has ended. It has ended at first. */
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
