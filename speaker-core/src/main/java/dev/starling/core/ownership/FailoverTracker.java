package dev.starling.core.ownership;

import dev.starling.core.FlightRecord;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records the phases of each failover in which this speaker became the owner.
 *
 * <p>Suppose that n1 dies, and n2 takes its IP. n2 learns the times in separate steps: when n1 was
 * last heard, when it was suspected, when the view changed, when n2 claimed, and when its first
 * announcement left. This class joins them into one {@link FlightRecord}, for the log, the status
 * and the metrics. It changes no decision. Without it, an operator would not see how long a
 * failover took, or where the time went. FailoverTrackerTest and SpeakerFailoverRecordTest cover
 * it.
 */
public final class FailoverTracker {
  /** How many failovers are kept for the status. */
  static final int KEPT = 20;

  /** The most suspected nodes that are remembered. */
  private static final int SUSPICIONS_MAX = 1024;

  private static final int NAMED_MAX = 10;

  /** How long a record waits for IPs that were released before their first announcement. */
  private static final long RECLAIM_NANOS = 5_000_000_000L;

  private record Suspicion(long lastHeardNanos, long nanos, boolean inGrace) {}

  /** A failover that waits for its first announcement, with all of its IPs. */
  private static final class Open {
    final FlightRecord flight;
    final List<ServiceIp> ips;
    long releasedNanos = Instants.NEVER;
    boolean reclaimed;

    Open(FlightRecord flight, List<ServiceIp> ips) {
      this.flight = flight;
      this.ips = ips;
    }

    boolean isReleased() {
      return releasedNanos != Instants.NEVER;
    }
  }

  private record Move(
      FlightRecord.Cause cause, String from, List<ServiceIp> ips, List<String> services) {
    static Move of(
        FlightRecord.Cause cause,
        String from,
        List<ServiceIp> ips,
        Function<ServiceIp, String> serviceOf) {
      return new Move(cause, from, ips, ips.stream().map(serviceOf).distinct().toList());
    }
  }

  private final SortedMap<String, Suspicion> suspicions = new TreeMap<>();

  /** IPs that this node serves before the view. Their records get the times of that claim. */
  private static final class Early {
    final Set<ServiceIp> ips;
    final Suspicion verdict;
    long announcedNanos;

    Early(Set<ServiceIp> ips, Suspicion verdict) {
      this.ips = ips;
      this.verdict = verdict;
    }
  }

  private final Map<String, Early> early = new HashMap<>();
  private final List<Open> open = new ArrayList<>();
  private final Deque<FlightRecord> last = new ArrayDeque<>();

  public void suspected(String node, long lastHeardNanos, long nowNanos) {
    remember(node, new Suspicion(lastHeardNanos, nowNanos, false));
  }

  /** Returns a suspected node's last sign of life, or else {@code nowNanos}. */
  long lastHeard(String node, long nowNanos) {
    Suspicion suspicion = suspicions.get(node);
    return suspicion == null || suspicion.lastHeardNanos == 0 ? nowNanos : suspicion.lastHeardNanos;
  }

  void unsuspected(String node) {
    suspicions.remove(node);
  }

  /**
   * Records that a node still serves during its restart grace, so that the duration of a later
   * failover does not include that time.
   */
  public void servedInGrace(String node, long lastHeardNanos, long nowNanos) {
    remember(node, new Suspicion(lastHeardNanos, nowNanos, true));
  }

  /** Records that this node serves IPs of {@code owner}, whose host has just been found silent. */
  public void claimedEarly(String owner, Set<ServiceIp> ips, long lastHeardNanos, long nowNanos) {
    early.put(owner, new Early(ips, new Suspicion(lastHeardNanos, nowNanos, false)));
  }

  public void earlyClaimEnded(String owner) {
    early.remove(owner);
  }

  private void remember(String node, Suspicion suspicion) {
    if (suspicions.size() < SUSPICIONS_MAX || suspicions.containsKey(node)) {
      suspicions.put(node, suspicion);
    }
  }

  /** Forgets the suspicions of the nodes that are in the new view. */
  void viewInstalled(List<String> nodes) {
    suspicions.keySet().removeAll(nodes);
  }

  /**
   * Opens a record for each cause and previous owner of one step's claims. An IP that returns to an
   * open record needs no second one.
   *
   * @return the records that are complete at once, because an early claim has announced their IPs
   */
  List<FlightRecord> claimed(
      Map<FlightRecord.Cause, SortedMap<String, List<ServiceIp>>> claims,
      Function<ServiceIp, String> serviceOf,
      String to,
      String epoch,
      long viewNanos,
      long nowNanos) {
    if (claims.isEmpty()) {
      return List.of();
    }
    List<FlightRecord> complete = new ArrayList<>();
    Set<ServiceIp> recorded = new HashSet<>();
    open.stream().filter(each -> each.reclaimed).forEach(each -> recorded.addAll(each.ips));
    claims.forEach(
        (cause, byOwner) ->
            byOwner.forEach(
                (from, all) -> {
                  Early ahead = early.get(from);
                  if (ahead != null && ahead.announcedNanos != 0) {
                    List<ServiceIp> ips = all.stream().filter(ahead.ips::contains).toList();
                    if (recorded.addAll(ips)) {
                      var move = Move.of(cause, from, ips, serviceOf);
                      long nanos = ahead.verdict.nanos;
                      complete.add(
                          record(move, to, epoch, ahead.verdict, 0, nanos)
                              .announcedAt(ahead.announcedNanos));
                    }
                  }
                  List<ServiceIp> ips = all.stream().filter(ip -> !recorded.contains(ip)).toList();
                  if (!ips.isEmpty()) {
                    var move = Move.of(cause, from, ips, serviceOf);
                    open.add(new Open(record(move, to, epoch, viewNanos, nowNanos), ips));
                  }
                }));
    while (open.size() > KEPT) {
      open.removeFirst();
    }
    keep(complete);
    return complete;
  }

  /**
   * Follows an election. A stall between a claim and its first frame releases the IPs for a moment,
   * so their record waits for them, unless a peer has taken them.
   */
  void retain(Predicate<ServiceIp> owned, Predicate<ServiceIp> announcedByPeer, long nowNanos) {
    open.removeIf(each -> each.isReleased() && nowNanos - each.releasedNanos > RECLAIM_NANOS);
    for (Open each : open) {
      boolean kept = each.ips.stream().anyMatch(owned);
      each.reclaimed |= kept && each.isReleased();
      each.releasedNanos = kept ? Instants.NEVER : Instants.earlier(each.releasedNanos, nowNanos);
    }
    open.removeIf(each -> each.isReleased() && each.ips.stream().anyMatch(announcedByPeer));
  }

  /** Closes and returns the records whose first announcements were sent at {@code nowNanos}. */
  List<FlightRecord> announced(long nowNanos) {
    // Skip the failovers claimed after these frames were sent; the report arrives a step late.
    Predicate<Open> sent = each -> !each.isReleased() && each.flight.claimedNanos() - nowNanos <= 0;
    List<FlightRecord> closed =
        open.stream().filter(sent).map(each -> each.flight.announcedAt(nowNanos)).toList();
    open.removeIf(sent);
    keep(closed);
    for (Early each : early.values()) {
      if (each.announcedNanos == 0 && each.verdict.nanos - nowNanos <= 0) {
        each.announcedNanos = nowNanos;
      }
    }
    return closed;
  }

  private void keep(List<FlightRecord> closed) {
    closed.forEach(last::addFirst);
    while (last.size() > KEPT) {
      last.removeLast();
    }
  }

  /** Returns the latest failovers, newest first. */
  public List<FlightRecord> last() {
    return List.copyOf(last);
  }

  private FlightRecord record(Move move, String to, String epoch, long viewNanos, long nowNanos) {
    FlightRecord.Cause cause = move.cause;
    boolean death = cause == FlightRecord.Cause.DEATH;
    Suspicion suspicion = death ? suspicions.get(move.from) : null;
    long decidedNanos = (suspicion != null && suspicion.inGrace()) ? suspicion.nanos() : viewNanos;
    boolean byView = death || cause == FlightRecord.Cause.MERGE;
    return record(move, to, epoch, suspicion, byView ? decidedNanos : 0, nowNanos);
  }

  private static FlightRecord record(
      Move move,
      String to,
      String epoch,
      @Nullable Suspicion suspicion,
      long viewNanos,
      long claimedNanos) {
    return new FlightRecord(
        move.cause,
        move.from,
        to,
        epoch,
        move.ips.stream().limit(NAMED_MAX).map(ServiceIp::text).toList(),
        move.ips.size(),
        move.services,
        suspicion == null ? 0 : suspicion.lastHeardNanos(),
        suspicion == null ? 0 : suspicion.nanos(),
        viewNanos,
        claimedNanos,
        0);
  }
}
