package dev.starling.speaker.core.ownership;

import dev.starling.speaker.core.ownership.Reservation.Reason;
import dev.starling.speaker.core.time.Instants;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The one list of reservations, with the end of each. */
public final class Reservations {
  private final Map<Reservation, Long> untilNanos = new HashMap<>();

  /** Adds a reservation, or moves its end. */
  public void put(Reservation reservation, long endNanos) {
    untilNanos.put(reservation, endNanos);
  }

  void putIfAbsent(Reservation reservation, long endNanos) {
    untilNanos.putIfAbsent(reservation, endNanos);
  }

  public void limit(Reason reason, ToLongFunction<String> endNanos) {
    untilNanos.replaceAll(
        (it, end) ->
            it.reason() == reason ? Instants.earlier(end, endNanos.applyAsLong(it.node())) : end);
  }

  void cancel(Predicate<String> nodes, Reason... reasons) {
    untilNanos.keySet().removeIf(it -> matches(it, nodes, reasons));
  }

  boolean has(Predicate<String> nodes, Reason... reasons) {
    return untilNanos.keySet().stream().anyMatch(it -> matches(it, nodes, reasons));
  }

  private static boolean matches(Reservation it, Predicate<String> nodes, Reason... reasons) {
    return List.of(reasons).contains(it.reason()) && nodes.test(it.node());
  }

  boolean hasReconnected() {
    return !untilNanos.isEmpty() && has(_ -> true, Reason.RECONNECTED);
  }

  public boolean hasHeadStart(String node) {
    return hasReconnected() || has(node::equals, Reason.ABSENT);
  }

  public boolean isHidden(String node) {
    return untilNanos.containsKey(Reason.HIDDEN.of(node));
  }

  void expire(long nowNanos) {
    untilNanos.values().removeIf(end -> Instants.hasCome(end, nowNanos));
  }

  Set<Reservation> all() {
    return Set.copyOf(untilNanos.keySet());
  }

  long deadlineNanos() {
    return untilNanos.values().stream().reduce(Instants.NEVER, Instants::earlier);
  }
}
