package dev.starling.speaker.apps.hooks;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Writes a file with one entry for each service. A small file is written after each change, and a
 * large one after many changes or a pause, so that the bytes grow in step with the changes.
 */
public final class BatchedWrite {
  private static final int ENTRIES_PER_CHANGE = 16;
  private static final long PAUSE_MILLIS = 200;

  private final Object lock;
  private final Runnable write;
  private long changes;
  private long written;

  /** Creates a writer that holds {@code lock} in each write, as must the callers of its methods. */
  public BatchedWrite(Object lock, Runnable write) {
    this.lock = lock;
    this.write = write;
  }

  /** Records the change of one of {@code entries} entries. */
  public void changed(int entries) {
    long change = ++changes;
    if ((change - written) * ENTRIES_PER_CHANGE >= entries) {
      flush();
    } else {
      CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(() -> flushAfter(change));
    }
  }

  private void flushAfter(long change) {
    synchronized (lock) {
      if (change == changes) {
        flush();
      }
    }
  }

  /** Writes the changes that wait. */
  public void flush() {
    if (written != changes) {
      written = changes;
      write.run();
    }
  }
}
