package dev.starling.chaos.observe;

import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Namespace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Measures how long a node's unicast ARP requests to one host wait for that host's next reply. */
public final class ProbeWaits implements AutoCloseable {
  private static final int WAITS_MAX = 100_000;
  private static final int OPERATION_AT = 21;
  private static final int REQUEST = 1;

  private final List<Double> waits = new ArrayList<>();
  private final RawPort port;

  /** When the oldest request without a reply left. */
  private @Nullable Long askedNanos;

  /** Starts to read on the card of {@code node}. The host has the address {@code mac}. */
  public ProbeWaits(Namespace node, String mac) {
    String filter =
        "arp and ((ether dst %1$s and arp[7] == 1) or (ether src %1$s and arp[7] == 2))"
            .formatted(mac);
    port = new RawPort(node, filter, this::take);
  }

  /** Returns the waits that have ended, in milliseconds. */
  public synchronized Distribution millis() {
    return Distribution.of(waits);
  }

  private synchronized void take(byte[] frame, long nanos) {
    if (frame[OPERATION_AT] == REQUEST) {
      askedNanos = askedNanos == null ? nanos : askedNanos;
    } else if (askedNanos != null && waits.size() < WAITS_MAX) {
      waits.add(Millis.between(askedNanos, nanos));
      askedNanos = null;
    }
  }

  @Override
  public void close() {
    port.close();
  }
}
