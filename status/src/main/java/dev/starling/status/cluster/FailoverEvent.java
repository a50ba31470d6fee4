package dev.starling.status.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * One cause, and all that it has moved. A death gives a record on each successor, and a later one
 * for the unique IPs; a return gives one for each node that hands IPs back.
 *
 * @param node the node that has failed, left or returned; empty for a merge and for new settings
 * @param to the new owners; none if the IPs have stayed
 * @param services the first ten
 * @param failovers the ids of its records that name a new owner, oldest first
 */
public record FailoverEvent(
    String id,
    String cause,
    String node,
    long agoMillis,
    int ipCount,
    List<String> to,
    List<String> services,
    List<String> failovers) {
  private static final int SERVICES_MAX = 10;

  /** These take a whole node out of service, so they cannot recur until it has IPs again. */
  private static final Set<String> DEPARTURES = Set.of("DEATH", "DRAIN");

  private static final long DEPARTURE_MILLIS = 30_000;
  private static final long OTHER_MILLIS = 3_000;

  /** Joins the records of each event, and returns the newest event first. */
  public static List<FailoverEvent> of(List<Failover> records) {
    List<List<Failover>> events = new ArrayList<>();
    List<List<Failover>> open = new ArrayList<>();
    for (Failover record :
        records.stream()
            .sorted(Comparator.comparingLong(Failover::agoMillis).reversed())
            .toList()) {
      open.removeIf(event -> isOver(event, record));
      List<Failover> event =
          open.stream().filter(it -> isAlike(it.getFirst(), record)).findAny().orElse(null);
      if (event == null) {
        event = new ArrayList<>();
        events.add(event);
        open.add(event);
      }
      event.add(record);
    }
    return events.reversed().stream().map(FailoverEvent::joined).toList();
  }

  /** An event ends with time, or when a later record moves IPs the other way. */
  private static boolean isOver(List<Failover> event, Failover later) {
    Failover.Course first = event.getFirst().course();
    long limit = DEPARTURES.contains(first.cause()) ? DEPARTURE_MILLIS : OTHER_MILLIS;
    String opposite = isArrival(first) ? later.course().from() : later.course().to();
    return event.getFirst().agoMillis() - later.agoMillis() > limit
        || (!opposite.isEmpty() && opposite.equals(subject(first)));
  }

  private static boolean isAlike(Failover one, Failover other) {
    return one.course().cause().equals(other.course().cause())
        && subject(one.course()).equals(subject(other.course()));
  }

  private static boolean isArrival(Failover.Course course) {
    return course.cause().equals("RETURN") || course.cause().equals("RECOVERY");
  }

  private static String subject(Failover.Course course) {
    return switch (course.cause()) {
      case "MERGE", "CONFIGURATION" -> "";
      default -> isArrival(course) ? course.to() : course.from();
    };
  }

  private static FailoverEvent joined(List<Failover> records) {
    Failover first = records.getFirst();
    List<Failover> moves = records.stream().filter(Failover::hasMoved).toList();
    return new FailoverEvent(
        first.id(),
        first.course().cause(),
        subject(first.course()),
        first.agoMillis(),
        moves.stream().mapToInt(it -> it.course().ipCount()).sum(),
        moves.stream().map(it -> it.course().to()).distinct().sorted().toList(),
        records.stream()
            .flatMap(it -> it.course().services().stream())
            .distinct()
            .sorted()
            .limit(SERVICES_MAX)
            .toList(),
        moves.stream().map(Failover::id).toList());
  }
}
