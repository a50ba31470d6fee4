package dev.starling.core.ownership.ledger;

import dev.starling.core.ownership.ledger.Reservation.Reason;
import dev.starling.core.step.time.Instants;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The one list of the nodes for which this speaker leaves IPs free, with the end of each wait.
 *
 * <p>The claim rule {@code LastOwners} reads it, so that n2 does not take the IPs of an n1 that is
 * only briefly away. Every {@link Reservation} has an end, and the earliest one is a deadline of
 * the speaker. Otherwise the IPs of a node that has really died would stay unserved. Only {@link
 * Tenures} changes the list.
 */
public final class Reservations {
  /** By reason, because a merge gives one for each member, and each step asks for rare ones. */
  private final Map<Reason, Map<Reservation, Long>> untilNanos = new EnumMap<>(Reason.class);

  private @Nullable Set<Reservation> all;

  Reservations() {}

  private Map<Reservation, Long> of(Reason reason) {
    return untilNanos.computeIfAbsent(reason, _ -> new LinkedHashMap<>());
  }

  private void changed(boolean changed) {
    all = changed ? null : all;
  }

  /** Adds a reservation, or moves its end. */
  void put(Reservation reservation, long endNanos) {
    changed(of(reservation.reason()).put(reservation, endNanos) == null);
  }

  void putIfAbsent(Reservation reservation, long endNanos) {
    changed(of(reservation.reason()).putIfAbsent(reservation, endNanos) == null);
  }

  void cancel(Predicate<String> nodes, Reason... reasons) {
    for (Reason reason : reasons) {
      changed(of(reason).keySet().removeIf(it -> nodes.test(it.node())));
    }
  }

  public boolean has(Predicate<String> nodes, Reason... reasons) {
    for (Reason reason : reasons) {
      for (Reservation each : of(reason).keySet()) {
        if (nodes.test(each.node())) {
          return true;
        }
      }
    }
    return false;
  }

  public boolean hasReconnected() {
    return !of(Reason.RECONNECTED).isEmpty();
  }

  void expire(long nowNanos) {
    for (Map<Reservation, Long> each : untilNanos.values()) {
      changed(!each.isEmpty() && each.values().removeIf(end -> Instants.hasCome(end, nowNanos)));
    }
  }

  /** Returns the reservations by reason and node; the same set until one begins or ends. */
  public Set<Reservation> all() {
    if (all == null) {
      Set<Reservation> found = new LinkedHashSet<>();
      for (Map<Reservation, Long> each : untilNanos.values()) {
        each.keySet().stream().sorted(Comparator.comparing(Reservation::node)).forEach(found::add);
      }
      all = Collections.unmodifiableSet(found);
    }
    return all;
  }

  public long deadlineNanos() {
    long next = Instants.NEVER;
    for (Map<Reservation, Long> each : untilNanos.values()) {
      for (long endNanos : each.values()) {
        next = Instants.earlier(next, endNanos);
      }
    }
    return next;
  }
}
