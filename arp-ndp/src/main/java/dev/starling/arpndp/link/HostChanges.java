package dev.starling.arpndp.link;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Wakes a worker when a link or an address of the host has changed, so that the worker need not
 * poll. A thread of its own waits on netlink. Thread-safe.
 *
 * <p>It reports a change at the next multiple of an interval, as a poll would. That limits the work
 * in a storm of events, and the worker seldom sees the gap in which a DHCP client replaces an
 * address.
 */
public final class HostChanges implements AutoCloseable {
  /** A fallback that ends the thread if {@link #close} fails to wake it. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private final AddressEvents events;
  private final AtomicBoolean changed = new AtomicBoolean();
  private volatile boolean closed;

  /**
   * Subscribes in the network namespace of the calling thread.
   *
   * @param wake runs after a change, and must not block
   */
  public HostChanges(String threadName, Duration interval, Runnable wake) {
    this(AddressEvents.withLinks(), threadName, interval, wake);
  }

  /** Follows another subscription, and closes it in the end. */
  public HostChanges(AddressEvents events, String threadName, Duration interval, Runnable wake) {
    this.events = events;
    Thread.ofPlatform().daemon().name(threadName).start(() -> run(interval.toNanos(), wake));
  }

  /** Whether a change was reported since the last call. */
  public boolean poll() {
    return changed.getAndSet(false);
  }

  private void run(long intervalNanos, Runnable wake) {
    try (events) {
      while (!closed) {
        if (events.await(WAIT_MAX) && !closed) {
          LockSupport.parkNanos(
              this, intervalNanos - Math.floorMod(System.nanoTime(), intervalNanos));
          events.poll();
          changed.set(true);
          wake.run();
        }
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    events.wake();
  }
}
