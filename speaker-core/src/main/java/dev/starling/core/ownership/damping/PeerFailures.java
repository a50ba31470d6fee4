package dev.starling.core.ownership.damping;

import dev.starling.core.ownership.damping.DampingField.Count;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Counts the failures of peers that have left the view, for their failback delays.
 *
 * <p>Suppose that n1 crashes, and n2 takes its IPs. n1 cannot know whether another node served
 * them, and its new speaker has forgotten all earlier crashes. It would return at once, however
 * often it fails. So its successor n2 counts, and tells n1 when it rejoins. n2 counts only if it
 * really took something over, and not if it was cut off itself: a loose cable on n2 must not delay
 * n1. PeerFailuresTest and DampingSimTest show this.
 */
final class PeerFailures {
  /** Longer than any restart grace, after which the IPs of a crashed speaker move. */
  private static final long TAKEOVER_MILLIS = 300_000;

  /** How long a count is kept for a node that has not confirmed it. */
  private static final long KEEP_MILLIS = 3_600_000;

  /** Longer than the check that follows the death of the only peer. */
  private static final long CUT_OFF_NANOS = 250_000_000L;

  private record Known(Count count, long endNanos) {}

  /** A member that has left, and the owners before that. */
  private record Departure(
      MemberId member, Map<ServiceIp, String> owners, boolean hadShare, long endNanos) {}

  private final String node;
  private final SortedMap<String, Known> known = new TreeMap<>();
  private final Map<String, Departure> departures = new HashMap<>();
  private Map<ServiceIp, String> checked = Map.of();
  private long silentNanos = Instants.NEVER;

  PeerFailures(String node) {
    this.node = node;
  }

  /**
   * A peer has left without notice.
   *
   * @param declared its last own count
   * @param owners the last election in which it took part
   */
  void left(
      String peer,
      MemberId member,
      Count declared,
      Map<ServiceIp, String> owners,
      boolean hadShare,
      long nowNanos) {
    Known last = known.get(peer);
    Count count = last != null && last.count.serial() > declared.serial() ? last.count : declared;
    known.put(peer, new Known(count, Instants.after(nowNanos, KEEP_MILLIS)));
    if (hadShare || owners.containsValue(peer)) {
      departures.put(
          peer, new Departure(member, owners, hadShare, Instants.after(nowNanos, TAKEOVER_MILLIS)));
    }
  }

  /** A peer was stopped or restarted on purpose, so its next speaker starts without a count. */
  void forget(String peer) {
    known.remove(peer);
    departures.remove(peer);
  }

  /** This member is alive. IPs that move from now on move because of the merge. */
  void heard(MemberId member) {
    departures.values().removeIf(each -> each.member.equals(member));
  }

  /** Whether an IP of an absent peer may yet move to this node. */
  boolean awaitsTakeover() {
    return !departures.isEmpty();
  }

  /** The peer's node is a candidate again. */
  void returned(String peer) {
    departures.remove(peer);
  }

  /** Drops the counts that are too old, or whose nodes are not expected. */
  void retain(Collection<String> expected, long nowNanos) {
    known.values().removeIf(each -> Instants.hasCome(each.endNanos, nowNanos));
    known.keySet().retainAll(expected);
    departures.keySet().retainAll(known.keySet());
  }

  /** A node that was cut off itself cannot tell whether the peers that it lost have failed. */
  void observe(boolean hasLink, boolean mayClaim, long nowNanos) {
    if (!hasLink || (silentNanos != Instants.NEVER && nowNanos - silentNanos >= CUT_OFF_NANOS)) {
      departures.clear();
    }
    silentNanos = mayClaim ? Instants.NEVER : Instants.earlier(silentNanos, nowNanos);
  }

  /** Counts a failure of each absent peer of which this node serves an IP, and tells if it did. */
  @SuppressWarnings("ReferenceEquality") // called in each step, and there may be thousands of IPs
  boolean countTakeovers(Map<ServiceIp, String> owners, long nowNanos) {
    if (owners == checked || departures.isEmpty()) {
      return false;
    }
    checked = owners;
    return count(peer -> servesIpOf(peer, owners), nowNanos);
  }

  /** The same for each absent peer whose share this node has given to others. */
  boolean countTakenShares(Shares shares, long nowNanos) {
    return !departures.isEmpty()
        && count(
            peer ->
                Objects.requireNonNull(departures.get(peer)).hadShare
                    && !shares.peers().test(peer)
                    && shares.divided().getAsBoolean(),
            nowNanos);
  }

  private boolean count(Predicate<String> hasFailed, long nowNanos) {
    departures.values().removeIf(each -> Instants.hasCome(each.endNanos, nowNanos));
    List<String> failed = new ArrayList<>(departures.keySet());
    failed.removeIf(hasFailed.negate());
    for (String peer : failed) {
      departures.remove(peer);
      known.computeIfPresent(peer, (_, last) -> new Known(last.count.next(), last.endNanos));
    }
    return !failed.isEmpty();
  }

  private boolean servesIpOf(String peer, Map<ServiceIp, String> owners) {
    Departure departure = departures.get(peer);
    return departure != null
        && departure.owners.entrySet().stream()
            .anyMatch(it -> it.getValue().equals(peer) && node.equals(owners.get(it.getKey())));
  }

  /** Returns a report for each of {@code members} whose own count is older than the known one. */
  List<DampingField.Report> reports(Map<String, Count> members) {
    List<DampingField.Report> reports = new ArrayList<>();
    known.forEach(
        (peer, last) -> {
          Count declared = members.get(peer);
          if (declared != null && last.count.serial() > declared.serial()) {
            reports.add(new DampingField.Report(MemberId.hash(peer), last.count));
          }
        });
    return reports;
  }
}
