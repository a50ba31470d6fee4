package dev.starling.speaker.connections.kernel;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Conntrack;
import dev.starling.speaker.routine.Routine;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Deletes the conntrack entries of SYNs that came before the service proxy's rule. The claim of a
 * new IP waits for that rule, but not on a lone node, and not beyond its deadline. For one thread.
 */
final class EarlyClients {
  private static final long WATCH_MILLIS = 10_000;
  private static final long PAUSE_NANOS = 1_000_000_000L;

  /** The listings take at most a twentieth of a core. */
  private static final int COST_FACTOR = 20;

  private final Conntrack conntrack;
  private final Map<ServiceIp, Long> untilNanos = new HashMap<>();
  private Set<ServiceIp> known = Set.of();
  private long dueNanos = System.nanoTime();

  EarlyClients(Conntrack conntrack) {
    this.conntrack = conntrack;
  }

  void plan(Set<ServiceIp> ips) {
    long endNanos = Instants.after(System.nanoTime(), WATCH_MILLIS);
    ips.stream().filter(ip -> !known.contains(ip)).forEach(ip -> untilNanos.put(ip, endNanos));
    untilNanos.keySet().retainAll(ips);
    known = ips;
  }

  void deleteIfDue() throws IOException {
    long began = System.nanoTime();
    if (!untilNanos.isEmpty() && began - dueNanos >= 0) {
      dueNanos = began + PAUSE_NANOS;
      conntrack.deleteUntranslated(untilNanos.keySet());
      dueNanos += COST_FACTOR * (System.nanoTime() - began);
    }
  }

  long restNanos() {
    long now = System.nanoTime();
    untilNanos.values().removeIf(end -> Instants.hasCome(end, now));
    return untilNanos.isEmpty() ? Routine.UNTIL_WOKEN : PAUSE_NANOS;
  }
}
