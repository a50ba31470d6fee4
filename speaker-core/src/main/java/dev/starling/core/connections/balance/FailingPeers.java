package dev.starling.core.connections.balance;

import dev.starling.core.connections.balance.buckets.Handshake;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Suspends the <i>share</i> of a peer, its part of a balanced IP's new flows, if it fails the real
 * clients that this node serves.
 *
 * <p>Suppose that n2's firewall admits the nodes' addresses, but not the clients'. Every probe
 * passes, so the owner n1 gives n2 half of the flows, and half of all connections time out. No
 * probe can show that. So n1 samples the TCP handshakes that it divides. If those that go to n2
 * fail while its own complete, it takes n2 out. {@link FailureStreak} makes that comparison, for
 * all clients of a port together and for each one alone. See {@code
 * ClientPolicySimTest.theOwnerServesAloneIfNoOtherNodeAdmitsTheClients}.
 *
 * <p>Only a share can show a repair, so each suspension ends by itself: after a minute, and after
 * twice as long each further time, up to an hour ({@code
 * aNodeThatRefusesOneClientIsTriedAgainAtGrowingIntervals}).
 */
final class FailingPeers {
  private static final long FIRST_MILLIS = 60_000;
  private static final long LONGEST_MILLIS = 3_600_000;
  private static final long STREAK_MILLIS = 600_000;
  private static final int AUDIENCES_MAX = 1_024;

  /**
   * The handshakes that are compared with one another.
   *
   * @param client null for all clients, each of which then counts once
   */
  private record Audience(ServiceIp ip, int port, @Nullable ServiceIp client) {
    static List<Audience> of(Handshake it) {
      return List.of(
          new Audience(it.ip(), it.port(), null), new Audience(it.ip(), it.port(), it.client()));
    }

    Object sampleOf(Handshake it) {
      return client == null ? it.client() : it.clientPort();
    }
  }

  private record Share(String peer, ServiceIp ip) {}

  private record Suspension(Handshake example, int repeats, long untilNanos) {}

  private final String node;

  /** By peer. The audience with the oldest failure comes first. */
  private final LinkedHashMap<Audience, Map<String, FailureStreak>> streaks = new LinkedHashMap<>();

  /** Includes those that have ended within the longest time. */
  private final Map<Share, Suspension> suspensions = new HashMap<>();

  private long reviewedNanos;

  FailingPeers(String node) {
    this.node = node;
  }

  /** Takes a sample, and returns whether it suspends a share. */
  boolean record(List<Handshake> sample, long nowNanos) {
    List<Handshake> failures =
        sample.stream().filter(it -> !it.completed() && !it.node().equals(node)).toList();
    failures.forEach(it -> Audience.of(it).forEach(each -> begin(each, it.node(), nowNanos)));
    sample.forEach(it -> Audience.of(it).forEach(each -> count(each, it, nowNanos)));
    boolean suspends = false;
    for (Handshake failure : failures) {
      for (Audience audience : Audience.of(failure)) {
        FailureStreak streak = streaks.getOrDefault(audience, Map.of()).get(failure.node());
        suspends |= streak != null && streak.blamesPeer() && suspend(failure, nowNanos);
      }
    }
    streaks.values().forEach(byPeer -> byPeer.values().removeIf(it -> isOver(it, nowNanos)));
    streaks.values().removeIf(Map::isEmpty);
    while (streaks.size() > AUDIENCES_MAX) {
      streaks.pollFirstEntry();
    }
    return suspends;
  }

  private void begin(Audience audience, String peer, long nowNanos) {
    Map<String, FailureStreak> byPeer = streaks.getOrDefault(audience, new HashMap<>());
    byPeer.computeIfAbsent(peer, _ -> new FailureStreak(nowNanos));
    streaks.putLast(audience, byPeer);
  }

  private void count(Audience audience, Handshake handshake, long nowNanos) {
    Map<String, FailureStreak> byPeer = streaks.get(audience);
    if (byPeer == null) {
      return;
    }
    Object sample = audience.sampleOf(handshake);
    FailureStreak streak = byPeer.get(handshake.node());
    if (handshake.node().equals(node)) {
      byPeer.values().forEach(it -> it.servedHere(sample, handshake.completed()));
    } else if (handshake.completed()) {
      byPeer.remove(handshake.node());
    } else if (streak != null) {
      streak.failedThere(sample, nowNanos);
    }
  }

  private static boolean isOver(FailureStreak streak, long nowNanos) {
    return streak.isInconclusive()
        || Instants.millisBetween(streak.beganNanos, nowNanos) >= STREAK_MILLIS;
  }

  private boolean suspend(Handshake failure, long nowNanos) {
    var share = new Share(failure.node(), failure.ip());
    forgetStreaks((peer, ip) -> share.equals(new Share(peer, ip)));
    Suspension last = suspensions.get(share);
    if (last != null && !Instants.hasCome(last.untilNanos, nowNanos)) {
      return false;
    }
    int repeats = last == null ? 0 : last.repeats + 1;
    long millis = Instants.doubled(FIRST_MILLIS, repeats, LONGEST_MILLIS);
    suspensions.put(share, new Suspension(failure, repeats, Instants.after(nowNanos, millis)));
    return true;
  }

  private void forgetStreaks(BiPredicate<String, ServiceIp> ended) {
    streaks.forEach((key, byPeer) -> byPeer.keySet().removeIf(peer -> ended.test(peer, key.ip)));
  }

  /** Ends the suspensions that are due. A share that is not {@code wanted} starts afresh. */
  void review(BiPredicate<String, ServiceIp> wanted, long nowNanos) {
    reviewedNanos = nowNanos;
    forgetStreaks(wanted.negate());
    suspensions.keySet().removeIf(it -> !wanted.test(it.peer, it.ip));
    suspensions
        .values()
        .removeIf(it -> Instants.millisBetween(it.untilNanos, nowNanos) >= LONGEST_MILLIS);
  }

  /** Returns a handshake for which the share was suspended at the last review, or null. */
  @Nullable Handshake failureOf(String peer, ServiceIp ip) {
    Suspension it = suspensions.isEmpty() ? null : suspensions.get(new Share(peer, ip));
    return it == null || Instants.hasCome(it.untilNanos, reviewedNanos) ? null : it.example;
  }

  /** Returns when {@link #review} must run again. */
  long deadlineNanos() {
    return suspensions.values().stream()
        .mapToLong(Suspension::untilNanos)
        .filter(it -> !Instants.hasCome(it, reviewedNanos))
        .reduce(Instants.NEVER, Instants::earlier);
  }
}
