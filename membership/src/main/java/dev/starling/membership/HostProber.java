package dev.starling.membership;

import java.net.InetAddress;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Sends probes that a peer's kernel answers without its speaker. Thread-safe; never blocks. */
public interface HostProber extends AutoCloseable {
  /** Sends the probe {@code number}. Returns whether the local kernel accepted it for sending. */
  boolean send(InetAddress host, long number);

  /** Passes on the number of each queued reply, and returns whether the queue is now empty. */
  boolean read(LongConsumer replied);

  @Override
  void close();

  /** Opens a prober. It is called again after a failure. */
  @FunctionalInterface
  interface Opener {
    /** Returns a new prober, or none after a failure, which the opener reports itself. */
    Optional<HostProber> open();
  }
}
