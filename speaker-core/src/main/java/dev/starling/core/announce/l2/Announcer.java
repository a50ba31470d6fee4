package dev.starling.core.announce.l2;

import dev.starling.arpndp.responder.AnnouncementSchedule;
import dev.starling.core.Event;
import dev.starling.core.ownership.PlannedMoves;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Stores the IPs that are answered on each link, and schedules their announcements.
 *
 * <p>An IP that is new on a link is announced there, because clients may have the last owner's MAC
 * address. An IP that leaves a link loses its pending announcements, which would lead the clients
 * back from the next owner. Each link has an {@link AnnouncementSchedule} for the times and the
 * rate, and an {@link AddressDefence} against foreign claims. See {@code AnnouncerTest}.
 */
public final class Announcer {
  /** The most announcements for one link in one step. */
  private static final int STEP_MAX = 512;

  private final long seed;
  private final SortedMap<String, AnnouncementSchedule<ServiceIp>> schedules = new TreeMap<>();
  private final SortedMap<String, AddressDefence> defences = new TreeMap<>();
  private SortedMap<String, SortedSet<ServiceIp>> answers = new TreeMap<>();

  public Announcer(long seed) {
    this.seed = seed;
  }

  public SortedMap<String, SortedSet<ServiceIp>> answers() {
    return answers;
  }

  /** Replaces the answered IPs, announces the new ones, and returns whether anything changed. */
  public boolean answer(SortedMap<String, SortedSet<ServiceIp>> next, long nowNanos) {
    if (next.equals(answers)) {
      return false;
    }
    for (Map.Entry<String, SortedSet<ServiceIp>> entry : answers.entrySet()) {
      SortedSet<ServiceIp> kept = next.getOrDefault(entry.getKey(), Collections.emptySortedSet());
      entry.getValue().stream()
          .filter(ip -> !kept.contains(ip))
          .forEach(scheduleOf(entry.getKey())::cancel);
    }
    for (Map.Entry<String, SortedSet<ServiceIp>> entry : next.entrySet()) {
      SortedSet<ServiceIp> had = answers.getOrDefault(entry.getKey(), Collections.emptySortedSet());
      entry.getValue().stream()
          .filter(ip -> !had.contains(ip))
          .forEach(ip -> scheduleOf(entry.getKey()).announce(ip, ip.isIpv6(), nowNanos));
    }
    answers = next;
    return true;
  }

  /** Restarts the announcements of all IPs on {@code link} from the first round. */
  public void announceAgain(String link, long nowNanos) {
    for (ServiceIp ip : answers.getOrDefault(link, Collections.emptySortedSet())) {
      scheduleOf(link).announce(ip, ip.isIpv6(), nowNanos);
    }
  }

  /** Restarts the announcements of all IPs on all links. */
  public void announceAgain(long nowNanos) {
    answers.keySet().forEach(link -> announceAgain(link, nowNanos));
  }

  /**
   * Defends an IP against a foreign claim with one announcement on that link. {@link
   * AddressDefence} delays it if the IP was defended recently.
   *
   * @return whether the IP is defended at once
   */
  public boolean defend(Event.ForeignClaim claim, long nowNanos) {
    return defences
            .computeIfAbsent(claim.link(), _ -> new AddressDefence())
            .claimed(claim, nowNanos)
        && scheduleOf(claim.link()).remind(claim.ip(), nowNanos);
  }

  /** Announces an IP once more on one link, if this speaker answers for it there. */
  public void remind(PlannedMoves.Reminder reminder, long nowNanos) {
    if (answers
        .getOrDefault(reminder.link(), Collections.emptySortedSet())
        .contains(reminder.ip())) {
      scheduleOf(reminder.link()).remind(reminder.ip(), nowNanos);
    }
  }

  /**
   * Schedules the defending announcements that the rate limit delayed.
   *
   * @param handingOver true to drop them, because clients must keep the successor's MAC address
   * @return the claims that are contradicted now and arrived after the previous defence
   */
  public List<Event.ForeignClaim> sendDelayedDefences(boolean handingOver, long nowNanos) {
    List<Event.ForeignClaim> claims = new ArrayList<>();
    for (AddressDefence each : defences.values()) {
      for (AddressDefence.Pending pending : each.pollDue(nowNanos)) {
        Event.ForeignClaim claim = pending.claim();
        boolean scheduled = !handingOver && scheduleOf(claim.link()).remind(claim.ip(), nowNanos);
        if (scheduled && pending.isNewClaim()) {
          claims.add(claim);
        }
      }
    }
    return claims;
  }

  /** Takes the announcements that are due from the schedules, and returns them by link. */
  public SortedMap<String, List<AnnouncementSchedule.Due<ServiceIp>>> due(long nowNanos) {
    SortedMap<String, List<AnnouncementSchedule.Due<ServiceIp>>> due = new TreeMap<>();
    schedules.forEach(
        (link, schedule) -> {
          // A schedule gathers its frames into batches, which other events must not break up.
          List<AnnouncementSchedule.Due<ServiceIp>> items =
              Instants.hasCome(schedule.nextDeadlineNanos(), nowNanos)
                  ? schedule.due(nowNanos, STEP_MAX)
                  : List.of();
          if (!items.isEmpty()) {
            due.put(link, items);
          }
        });
    return due;
  }

  public long deadlineNanos() {
    long next = Instants.NEVER;
    for (AnnouncementSchedule<ServiceIp> schedule : schedules.values()) {
      next = Instants.earlier(next, schedule.nextDeadlineNanos());
    }
    for (AddressDefence each : defences.values()) {
      next = Instants.earlier(next, each.deadlineNanos());
    }
    return next;
  }

  /** Drops the schedules and defences of the matching links on which no IP is answered. */
  public void forgetLinks(Predicate<String> unused) {
    Predicate<String> idle = unused.and(link -> !answers.containsKey(link));
    schedules.keySet().removeIf(idle);
    defences.keySet().removeIf(idle);
  }

  private AnnouncementSchedule<ServiceIp> scheduleOf(String link) {
    return schedules.computeIfAbsent(
        link, name -> new AnnouncementSchedule<>(seed ^ name.hashCode()));
  }
}
