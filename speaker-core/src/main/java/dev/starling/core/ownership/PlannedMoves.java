package dev.starling.core.ownership;

import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Smooths the move of an IP between two live members after a change of the configuration.
 *
 * <p>Each member sees such a change at a different time. Suppose that it moves an IP from n1 to n2.
 * If n1 sees it first and stopped at once, no node would answer until n2 has seen it too. So n1
 * answers until n2 claims the IP, for at most {@link #PLAN_SKEW_NANOS}. A unique IP is released at
 * once.
 *
 * <p>If n2 sees the change first, n1 hears a member claim an IP that it still owns. n1 tolerates
 * that at first, instead of fighting for the IP or reporting a conflict. If it still owns the IP
 * after that time, it announces the IP once more, because the clients have followed n2. Only a
 * claim after that means that the configurations differ. SpeakerPlannedMoveTest and
 * PlannedMoveSimTest show both orders.
 */
public final class PlannedMoves {
  /**
   * The longest time between two members' receipt of one change. With Kubernetes a speaker waits up
   * to two seconds between two plans.
   */
  public static final long PLAN_SKEW_NANOS = 3_000_000_000L;

  /** Claims that are further apart than this belong to different changes. */
  public static final long SERIES_NANOS = 7_000_000_000L;

  /** An owner announces its IPs each minute, so one that is silent this long has released them. */
  static final long FORGET_NANOS = 90_000_000_000L;

  /** The longest gap between the first announcements of a new owner. */
  static final long REANNOUNCE_NANOS = 1_250_000_000L;

  /**
   * Released IPs that successors claim within this time leave the answer tables together, because
   * each update visits all IPs.
   */
  public static final long BATCH_NANOS = 10_000_000L;

  /** The most IPs whose claims are remembered. */
  private static final int CLAIMS_MAX = 4_096;

  /** A series of claims by other members for one IP that this speaker owns. */
  private static final class Claim {
    final long firstNanos;
    String link = "";
    @Nullable MemberId by;
    long lastNanos;
    boolean reminded;
    boolean contested;

    Claim(long nowNanos) {
      firstNanos = nowNanos;
    }

    boolean isOver(long nowNanos) {
      return nowNanos - lastNanos >= (contested ? FORGET_NANOS : SERIES_NANOS);
    }
  }

  /** A member with an earlier {@code claim} may yet turn out to be the successor. */
  private record Released(SortedSet<String> links, long untilNanos, @Nullable Claim claim) {}

  /** An IP that must be announced once more on one link. */
  public record Reminder(String link, ServiceIp ip) {}

  private final SortedMap<ServiceIp, Claim> claims = new TreeMap<>();
  private final SortedMap<ServiceIp, Released> released = new TreeMap<>();
  private SortedMap<ServiceIp, SortedSet<String>> owned = new TreeMap<>();
  private boolean releasedHasChanged;
  private long takenNanos = Instants.NEVER;
  private @Nullable SortedMap<String, SortedSet<ServiceIp>> published;

  /**
   * Records that another member has claimed an IP.
   *
   * @param by that member, or null if the MAC address does not identify it
   */
  public void claimed(Event.ForeignClaim claim, @Nullable MemberId by, long nowNanos) {
    ServiceIp ip = claim.ip();
    if (released.remove(ip) != null) {
      takenNanos = Instants.earlier(takenNanos, nowNanos);
    }
    if (!owned.containsKey(ip)) {
      return;
    }
    Claim series = claims.get(ip);
    if (series == null || series.isOver(nowNanos)) {
      if (series == null && claims.size() >= CLAIMS_MAX) {
        return;
      }
      series = new Claim(nowNanos);
      claims.put(ip, series);
    }
    series.contested |= nowNanos - series.firstNanos >= PLAN_SKEW_NANOS;
    series.link = claim.link();
    series.by = by;
    series.lastNanos = nowNanos;
  }

  /** Whether a member has lately claimed any IP of this speaker. */
  public boolean hasClaims() {
    return !claims.isEmpty();
  }

  /** Whether members still claim {@code ip} when all of them must have the new configuration. */
  public boolean isContested(ServiceIp ip) {
    Claim claim = claims.get(ip);
    return claim != null && claim.contested;
  }

  /** Returns, once each, the IPs that a member claimed a while ago and this speaker still owns. */
  public List<Reminder> reminders(long nowNanos) {
    List<Reminder> due = new ArrayList<>();
    claims.forEach(
        (ip, claim) -> {
          if (!claim.reminded && nowNanos - claim.firstNanos >= PLAN_SKEW_NANOS) {
            claim.reminded = true;
            due.add(new Reminder(claim.link, ip));
          }
        });
    claims.values().removeIf(claim -> claim.reminded && claim.isOver(nowNanos));
    return due;
  }

  /**
   * Records the result of an election.
   *
   * @param next the IPs that this speaker owns now, with their link names
   * @param mayAnswer whether this speaker may keep answering for the IPs that it loses
   */
  public void elected(
      SortedMap<ServiceIp, SortedSet<String>> next,
      Assignment assignment,
      boolean mayAnswer,
      long nowNanos) {
    if (assignment.planChanged() && mayAnswer) {
      owned.forEach(
          (ip, links) -> {
            String successor = assignment.owners().get(ip);
            if (!next.containsKey(ip)
                && (successor == null
                    ? assignment.refused().test(ip)
                    : !isClaimedBy(successor, claims.get(ip), nowNanos))) {
              released.put(ip, new Released(links, nowNanos + PLAN_SKEW_NANOS, claims.get(ip)));
              releasedHasChanged = true;
            }
          });
    }
    owned = next;
    claims.keySet().retainAll(next.keySet());
    releasedHasChanged |=
        released
            .keySet()
            .removeIf(
                ip -> !mayAnswer || next.containsKey(ip) || !goesToAnotherNode(ip, assignment));
    releasedHasChanged |=
        released
            .entrySet()
            .removeIf(
                it ->
                    isClaimedBy(
                        assignment.owners().get(it.getKey()), it.getValue().claim, nowNanos));
  }

  private static boolean goesToAnotherNode(ServiceIp ip, Assignment assignment) {
    ServicePlan service = assignment.services().apply(ip);
    return service != null
        && !service.unique()
        && (assignment.owners().containsKey(ip) || assignment.refused().test(ip));
  }

  /* Whether the successor answers already, because it received the change before this speaker. */
  private static boolean isClaimedBy(
      @Nullable String successor, @Nullable Claim claim, long nowNanos) {
    return successor != null
        && claim != null
        && claim.by != null
        && claim.by.node() == MemberId.hash(successor)
        && (claim.contested || nowNanos - claim.lastNanos < REANNOUNCE_NANOS);
  }

  /**
   * Returns the IPs to answer for on each link, or null if they are unchanged: the owned IPs, and
   * the released ones that their successors have not claimed yet.
   *
   * @param answers the owned IPs by link; the same map while its content does not change
   * @param usableLinks the usable links that each link name stands for
   */
  @SuppressWarnings("ReferenceEquality") // called in each step, with thousands of IPs
  public @Nullable SortedMap<String, SortedSet<ServiceIp>> publish(
      SortedMap<String, SortedSet<ServiceIp>> answers,
      SortedMap<String, SortedSet<String>> usableLinks,
      long nowNanos) {
    releasedHasChanged |= released.values().removeIf(each -> each.untilNanos() - nowNanos <= 0);
    releasedHasChanged |= takenNanos != Instants.NEVER && nowNanos - takenNanos >= BATCH_NANOS;
    boolean first = published == null && answers.isEmpty();
    if (first) {
      // Nothing has been published, so nothing needs withdrawing. Clear the batch deadline, which
      // would otherwise stay due forever.
      takenNanos = Instants.NEVER;
    }
    if (first || (answers == published && !releasedHasChanged)) {
      return null;
    }
    published = answers;
    releasedHasChanged = false;
    takenNanos = Instants.NEVER;
    SortedMap<ServiceIp, SortedSet<String>> links = new TreeMap<>();
    released.forEach((ip, each) -> links.put(ip, each.links()));
    SortedMap<String, SortedSet<ServiceIp>> all = LinkIps.of(usableLinks, links);
    answers.forEach((link, ips) -> all.computeIfAbsent(link, _ -> new TreeSet<>()).addAll(ips));
    return all;
  }

  /** Returns when the next batch, reminder or end of a move is due. */
  public long deadlineNanos() {
    long next = takenNanos == Instants.NEVER ? Instants.NEVER : takenNanos + BATCH_NANOS;
    for (Released each : released.values()) {
      next = Instants.earlier(next, each.untilNanos());
    }
    for (Claim claim : claims.values()) {
      if (!claim.reminded) {
        next = Instants.earlier(next, claim.firstNanos + PLAN_SKEW_NANOS);
      }
    }
    return next;
  }
}
