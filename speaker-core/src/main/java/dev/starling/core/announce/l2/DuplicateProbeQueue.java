package dev.starling.core.announce.l2;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.arpndp.responder.Radar;
import dev.starling.arpndp.responder.TokenBucket;
import dev.starling.election.ServiceIp;
import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The IPs that wait for a duplicate address probe, rate-limited, by priority and then by age. */
final class DuplicateProbeQueue {
  /** The most probes in one burst. The capture can report four hosts' replies to each probe. */
  static final int BURST = 500;

  /** While the rate limit binds, one step sends this many probes. */
  private static final int BATCH = 20;

  /** Why an IP is probed, in the order of priority. */
  enum Reason {
    /** This speaker wants to claim the IP. */
    WANTED,
    /** Another host answered for the IP, and may have gone. */
    ELSEWHERE,
    /** This speaker has claimed the IP, and another host may have missed the announcement. */
    CLAIMED
  }

  private final NavigableMap<Reason, LinkedHashSet<ServiceIp>> waiting = new TreeMap<>();

  private final TokenBucket rate = new TokenBucket(Radar.TOLD_PER_SECOND, BURST);
  private long blockedNanos = NEVER;

  /** Moves {@code ip} to the end of this reason's queue, unless it is in that queue already. */
  void add(ServiceIp ip, Reason reason) {
    LinkedHashSet<ServiceIp> same = waiting.computeIfAbsent(reason, _ -> new LinkedHashSet<>());
    if (!same.contains(ip)) {
      remove(ip);
      same.add(ip);
      // A new claim waits for no batch.
      blockedNanos = reason == Reason.WANTED ? NEVER : blockedNanos;
    }
  }

  void remove(ServiceIp ip) {
    waiting.values().forEach(each -> each.remove(ip));
  }

  void clear() {
    waiting.clear();
    blockedNanos = NEVER;
  }

  /** Whether no IP waits with this priority or a higher one. */
  boolean isFreeFor(Reason reason) {
    return waiting.headMap(reason, true).values().stream().allMatch(LinkedHashSet::isEmpty);
  }

  /** Returns the next IP to probe, or null. */
  @Nullable ServiceIp first() {
    for (LinkedHashSet<ServiceIp> each : waiting.values()) {
      if (!each.isEmpty()) {
        return each.getFirst();
      }
    }
    return null;
  }

  /** Takes a token for one probe, and returns false if the rate limit allows none now. */
  boolean tryAcquire(long nowNanos) {
    if (blockedNanos != NEVER && blockedNanos - nowNanos > 0) {
      return false;
    }
    boolean may = rate.take(nowNanos);
    blockedNanos = may ? NEVER : rate.availableAtNanos(BATCH, nowNanos);
    return may;
  }

  /** Returns when the rate limit allows the next probe, if an IP waits for that. */
  long deadlineNanos() {
    return isFreeFor(Reason.CLAIMED) ? NEVER : blockedNanos;
  }
}
