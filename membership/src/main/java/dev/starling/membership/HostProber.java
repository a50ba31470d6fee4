package dev.starling.membership;

import java.net.InetAddress;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Sends probes that a peer's kernel answers without its speaker. Thread-safe; never blocks. */
public interface HostProber extends AutoCloseable {
  /** Sends the probe {@code number}. */
  void send(InetAddress host, long number);

  /** Passes on the number of each queued reply. */
  void read(LongConsumer replied);

  @Override
  void close();

  /** Opens a prober. It is called again after a failure. */
  @FunctionalInterface
  interface Opener {
    /** Returns a new prober, or none after a failure. */
    Optional<HostProber> open();
  }
}
