package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The alerts that this member has raised or received. An alert is an observer's report that a
 * member, its subject, is silent. It counts for {@link #windowNanos} after its last repetition. An
 * unreachable observer counts only after two timeouts. Otherwise 20 to 30 % packet loss would evict
 * members that still have a lease.
 */
final class Alerts {
  private final long windowNanos;
  private final NavigableMap<MemberId, NavigableMap<MemberId, Long>> alerts = new TreeMap<>();

  Alerts(DetectorSettings settings) {
    windowNanos = windowNanos(settings);
  }

  /** How long an alert counts after it was last heard: four intervals, and a timeout at least. */
  static long windowNanos(DetectorSettings settings) {
    return Math.max(4 * settings.intervalNanos(), settings.timeoutNanos());
  }

  void add(MemberId subject, MemberId observer, long nowNanos) {
    alerts.computeIfAbsent(subject, _ -> new TreeMap<>()).put(observer, nowNanos);
  }

  boolean isEmpty() {
    return alerts.isEmpty();
  }

  void withdraw(MemberId subject, MemberId observer) {
    NavigableMap<MemberId, Long> ofSubject = alerts.get(subject);
    if (ofSubject != null) {
      ofSubject.remove(observer);
      if (ofSubject.isEmpty()) {
        alerts.remove(subject);
      }
    }
  }

  /** Drops the alerts from and about members that have left the view. */
  void retain(Collection<MemberId> members) {
    alerts.keySet().retainAll(members);
    alerts.values().forEach(ofSubject -> ofSubject.keySet().retainAll(members));
    alerts.values().removeIf(NavigableMap::isEmpty);
  }

  /** Drops the expired alerts, and returns the members that still have one. */
  SortedSet<MemberId> subjects(long nowNanos) {
    if (alerts.isEmpty()) {
      return Collections.emptySortedSet();
    }
    for (NavigableMap<MemberId, Long> ofSubject : alerts.values()) {
      ofSubject.values().removeIf(heardNanos -> isOld(heardNanos, nowNanos));
    }
    alerts.values().removeIf(NavigableMap::isEmpty);
    return new TreeSet<>(alerts.keySet());
  }

  /**
   * Counts the {@code observers} that alert about {@code subject}. If this member cannot reach the
   * subject, an observer that it cannot reach counts too: each side of a partition must be able to
   * form a view without the other. A stalled observer counts in the same way, so that it does not
   * keep a dead host in the view.
   */
  int count(
      MemberId subject,
      SortedSet<MemberId> observers,
      Predicate<MemberId> unreachable,
      Predicate<MemberId> stalled,
      long nowNanos) {
    NavigableMap<MemberId, Long> ofSubject = alerts.get(subject);
    SortedSet<MemberId> alerting = new TreeSet<>();
    if (ofSubject != null) {
      // Expires alerts here too: after a pause, queued signals are handled before the next tick.
      ofSubject.values().removeIf(heardNanos -> isOld(heardNanos, nowNanos));
      alerting.addAll(ofSubject.keySet());
    }
    boolean cutOff = unreachable.test(subject);
    int count = 0;
    for (MemberId observer : observers) {
      if (alerting.contains(observer) || (cutOff && unreachable.or(stalled).test(observer))) {
        count++;
      }
    }
    return count;
  }

  /** Counts only the {@code observers} that have really sent a current alert. */
  long countReceived(MemberId subject, SortedSet<MemberId> observers, long nowNanos) {
    NavigableMap<MemberId, Long> ofSubject = alerts.getOrDefault(subject, new TreeMap<>());
    return ofSubject.entrySet().stream()
        .filter(alert -> observers.contains(alert.getKey()))
        .filter(alert -> !isOld(alert.getValue(), nowNanos))
        .count();
  }

  private boolean isOld(long heardNanos, long nowNanos) {
    return nowNanos - heardNanos > windowNanos;
  }
}
