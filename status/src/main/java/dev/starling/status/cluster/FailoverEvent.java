package dev.starling.status.cluster;

import dev.starling.core.json.JsonField;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One cause, and all that it has moved. A death gives a record on each successor, and a later one
 * for the unique IPs; a return gives one for each node that hands IPs back.
 *
 * @param cause that of its records, or {@code NO_CONTACT} for a death that has proved false
 * @param node the node that has failed, left or returned; empty for a merge and for new settings
 * @param to the new owners; none if the IPs have stayed
 * @param services the first of {@code serviceCount}
 * @param moreServices whether the count may be too low, because records have cut their lists
 * @param interruptions how often the node lost contact while it came into service
 * @param unownedMillis the longest time for which one of its IPs had no owner, if one is recorded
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
    int serviceCount,
    @JsonField.OmitEmpty boolean moreServices,
    int interruptions,
    @JsonField.OmitNull @Nullable Long unownedMillis,
    List<String> failovers) {

  /** Joins the records of each event, and returns the newest event first. */
  public static List<FailoverEvent> of(List<Failover> records) {
    List<EventRecords> events = join(records.stream().filter(it -> !it.isVacancy()).toList());
    List<Failover> unexplained = new ArrayList<>();
    for (Failover vacancy : records.stream().filter(Failover::isVacancy).toList()) {
      events.stream()
          .filter(event -> event.hasEnded(vacancy))
          .findFirst()
          .ifPresentOrElse(event -> event.addVacancy(vacancy), () -> unexplained.add(vacancy));
    }
    events.addAll(join(unexplained));
    return events.reversed().stream()
        .map(EventRecords::joined)
        .sorted(Comparator.comparingLong(FailoverEvent::agoMillis))
        .toList();
  }

  private static List<EventRecords> join(List<Failover> records) {
    List<EventRecords> events = new ArrayList<>();
    List<EventRecords> open = new ArrayList<>();
    Map<String, EventRecords> lastByNode = new HashMap<>();
    for (Failover record :
        withSharedContact(records).stream()
            .sorted(Comparator.comparingLong(Failover::agoMillis).reversed())
            .toList()) {
      open.removeIf(event -> event.hasExpiredAt(record));
      EventRecords event =
          open.reversed().stream().filter(it -> it.covers(record)).findFirst().orElse(null);
      if (event == null) {
        event = new EventRecords(record, lastByNode.get(EventRecords.subjectOf(record)));
        lastByNode.put(EventRecords.subjectOf(record), event);
        events.add(event);
        open.add(event);
      }
      event.add(record);
      open.removeIf(each -> each.isUndoneBy(record));
    }
    return events;
  }

  /** The records of one false death are corrected one by one, and must not make two events. */
  private static List<Failover> withSharedContact(List<Failover> records) {
    Map<String, String> byDeath = new HashMap<>();
    records.stream()
        .filter(it -> !it.outOfContact().isEmpty())
        .forEach(it -> byDeath.put(deathOf(it), it.outOfContact()));
    return records.stream()
        .map(
            it ->
                new Failover(
                    it.id(), it.course(), it.agoMillis(), byDeath.getOrDefault(deathOf(it), "")))
        .toList();
  }

  private static String deathOf(Failover record) {
    Failover.Course course = record.course();
    return course.cause() + " " + course.from() + " " + course.epoch();
  }
}
