package dev.starling.core.announce.address;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the address of a released IP until the clients have followed the next owner's announcement.
 * The time is short, because this host reaches itself instead of the owner until then.
 */
public final class ReleaseGrace {
  /** Covers the next owner's second announcement, 100 ms after the first, and queued packets. */
  private static final long AFTER_CLAIM_NANOS = 250_000_000L;

  /** Ends before that second announcement, which overrides the kernel's last reply. */
  private static final long ON_CARD_NANOS = 20_000_000L;

  /** The next owner waits at most 1.25 s for acknowledgements. */
  private static final long UNCLAIMED_NANOS = 1_500_000_000L;

  private static final class Entry {
    long claimedNanos = Instants.NEVER;
    long untilNanos = Instants.NEVER;
  }

  private final Map<ServiceIp, Entry> entries = new HashMap<>();
  private long deadlineNanos = Instants.NEVER;
  private Set<ServiceIp> onCards = Set.of();

  /** These addresses end sooner, because the kernel answers for them. */
  public void onCards(Set<ServiceIp> ips) {
    onCards = ips;
  }

  private long afterClaimNanos(ServiceIp ip) {
    return onCards.contains(ip) ? ON_CARD_NANOS : AFTER_CLAIM_NANOS;
  }

  /** Another host has announced the IP. */
  public void claimed(ServiceIp ip, long nowNanos) {
    Entry entry = entries.get(ip);
    if (entry != null) {
      entry.claimedNanos = nowNanos;
      if (entry.untilNanos != Instants.NEVER) {
        entry.untilNanos = Instants.earlier(entry.untilNanos, nowNanos + afterClaimNanos(ip));
        deadlineNanos = Instants.earlier(deadlineNanos, entry.untilNanos);
      }
    }
  }

  /** Starts the grace of each IP that is not served any more, and ends those that are over. */
  public void update(Set<ServiceIp> served, Set<ServiceIp> managed, long nowNanos) {
    entries.keySet().retainAll(managed);
    for (ServiceIp ip : served) {
      Entry entry = entries.get(ip);
      if (entry == null || entry.untilNanos != Instants.NEVER) {
        entries.put(ip, new Entry());
      }
    }
    entries.values().removeIf(entry -> Instants.hasCome(entry.untilNanos, nowNanos));
    deadlineNanos = Instants.NEVER;
    entries.forEach(
        (ip, entry) -> {
          if (entry.untilNanos == Instants.NEVER && !served.contains(ip)) {
            // In a make-before-break move the claim precedes the release.
            boolean claimed =
                entry.claimedNanos != Instants.NEVER
                    && nowNanos - entry.claimedNanos < UNCLAIMED_NANOS;
            entry.untilNanos = nowNanos + (claimed ? afterClaimNanos(ip) : UNCLAIMED_NANOS);
          }
          deadlineNanos = Instants.earlier(deadlineNanos, entry.untilNanos);
        });
  }

  /** Whether the IP is served, or its grace runs. */
  public boolean covers(ServiceIp ip) {
    return entries.containsKey(ip);
  }

  public long deadlineNanos() {
    return deadlineNanos;
  }
}
