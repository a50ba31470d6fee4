package dev.starling.speaker.loop;

import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * Ends a speaker whose loop stands still, such as on a card that takes no frame any more. Its
 * membership goes on answering the others, who take it for well, and nobody has its IPs.
 */
@Internal
public final class Watchdog implements AutoCloseable {
  /** As often it looks in vain, once a second. */
  static final int LOOKS = 10;

  private static final long PAUSE_NANOS = 1_000_000_000L;

  private final LongSupplier turnNanos;
  private final Consumer<Throwable> broken;
  private long seenNanos;
  private int looks;
  private volatile boolean closed;

  /**
   * Looks at nothing yet.
   *
   * @param turnNanos when the loop has last turned
   * @param broken called once it has stood still for too long
   */
  public Watchdog(LongSupplier turnNanos, Consumer<Throwable> broken) {
    this.turnNanos = turnNanos;
    this.broken = broken;
  }

  /** Looks from now on, on a thread of its own. */
  public void start() {
    Thread.ofPlatform().daemon().name("watchdog").start(this::run);
  }

  private void run() {
    while (!closed) {
      LockSupport.parkNanos(this, PAUSE_NANOS);
      if (!closed && look()) {
        broken.accept(new IllegalStateException("the loop stands still"));
        return;
      }
    }
  }

  /**
   * Whether the loop has stood still for the last {@link #LOOKS} looks. They are counted, and no
   * time is taken: a process that was stopped has not looked either.
   */
  boolean look() {
    long turned = turnNanos.getAsLong();
    looks = turned == seenNanos ? looks + 1 : 0;
    seenNanos = turned;
    return looks >= LOOKS;
  }

  /** Looks no more. */
  @Override
  public void close() {
    closed = true;
  }
}
