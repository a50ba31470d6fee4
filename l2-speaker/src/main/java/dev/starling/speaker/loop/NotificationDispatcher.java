package dev.starling.speaker.loop;

import dev.starling.core.Note;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Hands the core's notes to a listener on another thread, because formatting a log line costs more
 * than sending a frame. A note that finds the queue full is counted as lost.
 */
public final class NotificationDispatcher implements AutoCloseable {
  private static final int NOTES_MAX = 16_384;
  private static final long LOOK_MILLIS = 250;

  /** The listener's work after a note is over within a second. */
  private static final int LOOKS_AFTER_NOTE = 8;

  private static final long IDLE_MILLIS = 5_000;

  private final BlockingQueue<Entry> queue = new ArrayBlockingQueue<>(NOTES_MAX);
  private final AtomicLong lost = new AtomicLong();
  private final Listener audience;
  private final Thread thread;
  private volatile boolean closed;

  private record Entry(@Nullable Note note, long nanos) {}

  /** Who listens; called on the teller's thread only. */
  public interface Listener {
    /** A note of the core. */
    void onNote(Note note, long nanos);

    /** Called four times a second for two seconds after the last note, and rarely after that. */
    void onIdle(long nanos);

    /** Called after the last note. */
    default void onClose(long nanos) {}
  }

  public NotificationDispatcher(Listener audience) {
    this.audience = audience;
    thread = Thread.ofPlatform().daemon().name("notifications").start(this::run);
  }

  /** Hands a note over. */
  void post(Note note, long nanos) {
    if (!queue.offer(new Entry(note, nanos))) {
      lost.incrementAndGet();
    }
  }

  /** How many notes were lost. */
  public long lost() {
    return lost.get();
  }

  /** Tells what is left, within half a second. */
  @Override
  public void close() {
    closed = true;
    // Wakes the thread. With a full queue it is awake.
    var _ = queue.offer(new Entry(null, 0));
    try {
      thread.join(2 * LOOK_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      int looks = 0;
      while (true) {
        long waitMillis = looks < LOOKS_AFTER_NOTE ? LOOK_MILLIS : IDLE_MILLIS;
        @Nullable Entry entry = queue.poll(closed ? 0 : waitMillis, TimeUnit.MILLISECONDS);
        if (entry != null) {
          looks = 0;
          if (entry.note != null) {
            audience.onNote(entry.note, entry.nanos);
          }
        } else if (closed) {
          audience.onClose(System.nanoTime());
          return;
        } else {
          looks = Math.min(looks + 1, LOOKS_AFTER_NOTE);
          audience.onIdle(System.nanoTime());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
