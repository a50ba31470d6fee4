package dev.starling.membership.jgroups;

import dev.starling.membership.Alarm;
import org.jspecify.annotations.Nullable;

/** A thread that runs a task once at each deadline. Any thread may move the deadline. */
final class AlarmThread {
  private @Nullable Alarm alarm;
  private long deadlineNanos = Long.MAX_VALUE;
  private boolean stopped;

  synchronized void start(String name, Alarm own, Runnable task) {
    alarm = own;
    own.set(deadlineNanos);
    Thread.ofPlatform().daemon().name(name).start(() -> run(own, task));
  }

  /** {@link Long#MAX_VALUE} cancels the deadline. */
  synchronized void set(long nanos) {
    if (!stopped && nanos != deadlineNanos) {
      deadlineNanos = nanos;
      if (alarm != null) {
        alarm.set(nanos);
      }
    }
  }

  synchronized void stop() {
    set(System.nanoTime());
    stopped = true;
  }

  private void run(Alarm own, Runnable task) {
    try {
      // This loop stays in the interpreter, so its body is a method.
      for (boolean runs = true; runs; ) {
        runs = turn(own, task);
      }
    } finally {
      stop();
      own.close();
    }
  }

  private boolean turn(Alarm own, Runnable task) {
    own.await();
    if (takeDeadline(own)) {
      task.run();
    }
    return prepare(own);
  }

  private synchronized boolean prepare(Alarm own) {
    stopped |= Thread.currentThread().isInterrupted();
    if (deadlineNanos == Long.MAX_VALUE) {
      own.set(deadlineNanos);
    }
    return !stopped;
  }

  private synchronized boolean takeDeadline(Alarm own) {
    if (stopped || deadlineNanos == Long.MAX_VALUE || System.nanoTime() - deadlineNanos < 0) {
      own.set(deadlineNanos);
      return false;
    }
    deadlineNanos = Long.MAX_VALUE;
    return true;
  }
}
