package dev.starling.core.announce.l2;

import dev.starling.core.Event;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Limits the defence of each IP on one link to once in ten seconds, so that two defenders do not
 * answer each other forever (RFC 5227 section 2.4 (c)). A defence is an announcement against
 * another host's claim. It is repeated once at the end of the interval, because the capture's rate
 * limit hides that host's immediate reply. Further defences need a new conflicting claim.
 */
final class AddressDefence {
  /** The shortest time between two defences of an IP: RFC 5227's DEFEND_INTERVAL. */
  static final long INTERVAL_NANOS = 10_000_000_000L;

  /** The most IPs that are tracked. Further IPs are not defended. */
  private static final int IPS_MAX = 1024;

  /** When each IP was last defended, oldest first. */
  private final SequencedMap<ServiceIp, Long> defended = new LinkedHashMap<>();

  /** The IPs that are defended again at the end of their interval. */
  private final SortedMap<ServiceIp, Pending> pending = new TreeMap<>();

  /**
   * A scheduled defence.
   *
   * @param claim the foreign claim that it contradicts
   * @param isNewClaim whether that claim arrived after the previous defence
   */
  record Pending(Event.ForeignClaim claim, boolean isNewClaim) {}

  /** Records a foreign claim, and returns whether the IP must be defended now. */
  boolean claimed(Event.ForeignClaim claim, long nowNanos) {
    ServiceIp ip = claim.ip();
    Long last = defended.get(ip);
    if (last != null && (nowNanos - last < INTERVAL_NANOS || pending.containsKey(ip))) {
      Pending before = pending.get(ip);
      if (before == null || !before.isNewClaim()) {
        pending.put(ip, new Pending(claim, true));
      }
      return false;
    }
    if (last == null && defended.size() >= IPS_MAX) {
      defended
          .entrySet()
          .removeIf(
              each ->
                  nowNanos - each.getValue() >= INTERVAL_NANOS
                      && !pending.containsKey(each.getKey()));
      if (defended.size() >= IPS_MAX) {
        return false;
      }
    }
    defended.putLast(ip, nowNanos);
    pending.put(ip, new Pending(claim, false));
    return true;
  }

  /** Removes and returns the defences that are due, and starts their next interval. */
  List<Pending> pollDue(long nowNanos) {
    List<Pending> due = new ArrayList<>();
    if (!pending.isEmpty()) {
      for (Map.Entry<ServiceIp, Long> each : defended.entrySet()) {
        if (nowNanos - each.getValue() < INTERVAL_NANOS) {
          break;
        }
        Pending next = pending.remove(each.getKey());
        if (next != null) {
          due.add(next);
        }
      }
      due.forEach(next -> defended.putLast(next.claim().ip(), nowNanos));
    }
    return due;
  }

  /** Returns when the next defence is due, or {@link Instants#NEVER}. */
  long deadlineNanos() {
    if (!pending.isEmpty()) {
      for (Map.Entry<ServiceIp, Long> each : defended.entrySet()) {
        if (pending.containsKey(each.getKey())) {
          return each.getValue() + INTERVAL_NANOS;
        }
      }
    }
    return Instants.NEVER;
  }
}
