package dev.starling.speaker.apps.hooks;

import dev.starling.speaker.apps.exec.Shortage;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Starts the threads of commands, and keeps those that the system refuses for another attempt. */
final class PendingThreads {
  private final Queue<Thread> waiting = new ArrayDeque<>();
  private @Nullable Shortage shortage;

  void add(Thread unstarted) {
    waiting.add(unstarted);
  }

  /** Starts as many threads as it can, in order. */
  void start(long nowNanos) {
    try {
      for (; !waiting.isEmpty(); waiting.remove()) {
        waiting.element().start();
      }
      shortage = null;
    } catch (OutOfMemoryError e) {
      String cause = String.valueOf(e.getMessage());
      shortage = shortage == null ? new Shortage(cause, nowNanos) : shortage;
      shortage.endure(cause, nowNanos);
    }
  }
}
