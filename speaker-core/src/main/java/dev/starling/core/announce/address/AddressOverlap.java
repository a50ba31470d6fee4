package dev.starling.core.announce.address;

import dev.starling.arpndp.responder.AnnouncementSchedule;
import dev.starling.arpndp.responder.Announcements;
import dev.starling.core.Effect;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/**
 * Announces a claimed IP each second for as long as the previous owner may have it on a card. That
 * kernel answers too, and a client that has accepted its reply would keep a dead MAC address.
 */
final class AddressOverlap {
  private static final long SECOND_NANOS = 1_000_000_000L;

  /** The kernel removes an expired address up to a second late. */
  private static final int SPARE_SECONDS = 3;

  private final Map<ServiceIp, Long> claimedNanos = new HashMap<>();
  private long dueNanos = Instants.NEVER;

  /** Sets the IPs on cards that this node owns. */
  void owned(Set<ServiceIp> ips, long nowNanos) {
    claimedNanos.keySet().retainAll(ips);
    for (ServiceIp ip : ips) {
      if (claimedNanos.putIfAbsent(ip, nowNanos) == null) {
        dueNanos = Instants.earlier(dueNanos, nowNanos + SECOND_NANOS);
      }
    }
  }

  /** Returns the announcements that are due, given the IPs that each link answers for. */
  List<Effect> due(Map<String, SortedSet<ServiceIp>> answers, int lifetimeSeconds, long nowNanos) {
    if (!Instants.hasCome(dueNanos, nowNanos)) {
      return List.of();
    }
    long overlapNanos = (lifetimeSeconds + SPARE_SECONDS) * SECOND_NANOS;
    List<ServiceIp> recent =
        claimedNanos.entrySet().stream()
            .filter(each -> nowNanos - each.getValue() <= overlapNanos)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    dueNanos = recent.isEmpty() ? Instants.NEVER : nowNanos + SECOND_NANOS;
    List<Effect> effects = new ArrayList<>();
    answers.forEach(
        (link, ips) -> {
          var items =
              recent.stream()
                  .filter(ip -> ips.contains(ip))
                  .map(ip -> new AnnouncementSchedule.Due<>(ip, Announcements.Part.ALL))
                  .toList();
          if (!items.isEmpty()) {
            effects.add(new Effect.Announce(link, items));
          }
        });
    return effects;
  }

  long deadlineNanos() {
    return dueNanos;
  }
}
