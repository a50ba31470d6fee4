package dev.starling.kube.write.rules;

import dev.starling.core.step.time.Instants;
import dev.starling.kube.model.ObjectName;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts foreign claims of service IPs, to limit the rate of Events about them.
 *
 * <p>Suppose that a printer is configured with a Service's IP, and claims it by ARP again and
 * again. The first claim gets a Warning at once. After that the printer gets one every ten minutes,
 * with the number of claims in between. Otherwise it would use up the Service's allowance of
 * Events, and delay those about a change of owner. At most 1,000 hosts are counted, so that frames
 * from ever new MAC addresses cannot fill the heap.
 *
 * <p>{@code RegistrarEventsTest#aStrangerIsToldOfAtOnceAndThenEveryTenMinutes} shows it.
 */
final class Conflicts {
  private static final long EVENT_INTERVAL_MILLIS = 600_000;
  private static final int HOSTS_MAX = 1_000;

  private final SortedMap<String, Count> counts = new TreeMap<>();

  /**
   * The claims of one foreign host since the last Event about it.
   *
   * @param sinceNanos the time of the first of these claims
   * @param earliestNanos the earliest time for the next Event
   */
  record Count(int times, long sinceNanos, long earliestNanos) {}

  static String key(ObjectName service, Conflict conflict) {
    return prefix(service) + conflict.ip() + "/" + conflict.link() + "/" + conflict.mac();
  }

  /** Counts one claim. Returns null if the host is new and {@link #HOSTS_MAX} are counted. */
  @Nullable Count record(ObjectName service, Conflict conflict, long nowNanos) {
    String key = key(service, conflict);
    Count known = counts.get(key);
    if (known == null && counts.size() >= HOSTS_MAX) {
      counts
          .values()
          .removeIf(c -> c.times() == 0 && Instants.hasCome(c.earliestNanos(), nowNanos));
      if (counts.size() >= HOSTS_MAX) {
        return null;
      }
    }
    Count next =
        known == null
            ? new Count(1, nowNanos, nowNanos)
            : new Count(
                Math.min(known.times() + 1, 1_000_000),
                known.times() == 0 ? nowNanos : known.sinceNanos(),
                known.earliestNanos());
    counts.put(key, next);
    return next;
  }

  /** Resets the count after an Event, and delays the next Event about the same host. */
  void reported(String key, long nowNanos) {
    counts.computeIfPresent(
        key, (_, _) -> new Count(0, nowNanos, Instants.after(nowNanos, EVENT_INTERVAL_MILLIS)));
  }

  /** Removes the counts of a deleted Service, and returns the keys of their writes. */
  List<String> forget(ObjectName service) {
    SortedMap<String, Count> ofService =
        counts.subMap(prefix(service), prefix(service) + Character.MAX_VALUE);
    List<String> keys = List.copyOf(ofService.keySet());
    ofService.clear();
    return keys;
  }

  private static String prefix(ObjectName service) {
    return "conflict/" + service + "/";
  }
}
