package dev.starling.speaker.apps.health;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Future;

/**
 * Closes a socket after a timeout, which also ends a reply that trickles in. The timeout passes in
 * slices, and a pause of the speaker uses up only one of them, however long it lasts.
 */
final class Deadline implements AutoCloseable {
  private static final int SLICES = 4;

  private final Closeable socket;
  private final Future<?> ticks;
  private volatile boolean expired;
  private int used;

  Deadline(Closeable socket, Duration timeout) {
    this.socket = socket;
    ticks = CheckThreads.repeat(timeout.toNanos() / SLICES, this::tick);
  }

  boolean hasExpired() {
    return expired;
  }

  private void tick() {
    if (++used == SLICES) {
      expired = true;
      try {
        socket.close();
      } catch (IOException _) {
        // The blocked call ends either way.
      }
    }
  }

  @Override
  public void close() {
    ticks.cancel(false);
  }
}
