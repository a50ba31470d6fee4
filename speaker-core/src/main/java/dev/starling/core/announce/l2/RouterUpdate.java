package dev.starling.core.announce.l2;

import dev.starling.arpndp.responder.AnnouncementSchedule;
import dev.starling.arpndp.responder.TokenBucket;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one router gets an ARP request or a neighbour solicitation from a claimed IP, and
 * tests whether the router has learnt the new MAC address.
 *
 * <p>Suppose that an IP moves from n1 to n2, and the router ignores gratuitous ARP. It would send
 * its clients to n1 until its entry expires, which can take hours. But a router also learns from
 * the sender of a request for its own address (RFC 826; RFC 4861, section 7.2.3), so n2 sends one
 * with each announcement of a claim. The request is a unicast, because the old owner of a planned
 * move would defend the IP against a broadcast.
 *
 * <p>n2 then pings the router from one of the IPs, and from its own address. If only the latter
 * gets a reply, n2 repeats the request. After three such tests the IP counts as {@link
 * #misdirected}. The daemon runs this class outside the core's step. See {@code RouterUpdateTest}.
 */
public final class RouterUpdate {
  /** Covers the rounds that follow a claim, and not the refresh each minute. */
  private static final long CLAIM_MILLIS = 5_000;

  /** The first announcements of a large move are closer together, so they all go first. */
  private static final long YIELD_MILLIS = 5;

  private static final long RESOLVE_MILLIS = 200;
  private static final long TEST_MILLIS = 1_500;
  private static final long RETEST_MILLIS = 10_000;
  private static final int MISSES_MAX = 3;

  /** The link. No method blocks. */
  public interface Wire {
    boolean owns(ServiceIp ip);

    /** Asks for the router's MAC address, from the node's own address. */
    void resolve();

    /**
     * Reads the replies to {@link #resolve}, and returns whether the router's MAC address is known.
     */
    boolean pollResolution();

    void request(ServiceIp ip);

    /** Sends echo requests from {@code ip} and from the node's own address. */
    void ping(ServiceIp ip);

    /** Whether the router has answered the node since the ping, and has sent nothing for the IP. */
    boolean hasFailed();
  }

  /** Fits into what the repeated announcements leave of their rate. */
  private final TokenBucket pace = new TokenBucket(250, 16);

  private final SequencedSet<ServiceIp> pending = new LinkedHashSet<>();
  private final Set<ServiceIp> claimed = new HashSet<>();
  private @Nullable ServiceIp sample;
  private long claimedNanos;
  private long resolveNanos = Instants.NEVER;
  private long testNanos = Instants.NEVER;
  private boolean testing;
  private int misses;

  /** Takes an announcement that has gone out. */
  public void announced(ServiceIp ip, boolean first, long nowNanos) {
    if (Instants.millisBetween(claimedNanos, nowNanos) > CLAIM_MILLIS) {
      claimed.clear();
    }
    if (first && claimed.size() < AnnouncementSchedule.LIMIT) {
      claimedNanos = nowNanos;
      claimed.add(ip);
    }
    if (claimed.contains(ip)) {
      pending.add(ip);
    }
  }

  /** Does what is due, and returns when to call again, or {@link Instants#NEVER} at the end. */
  public long advance(Wire wire, long nowNanos) {
    if (!pending.isEmpty() && Instants.millisBetween(claimedNanos, nowNanos) >= YIELD_MILLIS) {
      send(wire, nowNanos);
    }
    if (sample != null && Instants.hasCome(testNanos, nowNanos)) {
      test(sample, wire, nowNanos);
    }
    if (!pending.isEmpty()) {
      return Instants.after(nowNanos, YIELD_MILLIS);
    }
    long endNanos = Instants.after(claimedNanos, CLAIM_MILLIS);
    return Instants.hasCome(endNanos, nowNanos) ? testNanos : Instants.earlier(testNanos, endNanos);
  }

  private void send(Wire wire, long nowNanos) {
    if (resolveNanos == Instants.NEVER) {
      wire.resolve();
      resolveNanos = Instants.after(nowNanos, RESOLVE_MILLIS);
    }
    if (wire.pollResolution()) {
      while (!pending.isEmpty() && pace.take(nowNanos)) {
        ServiceIp ip = pending.removeFirst();
        if (wire.owns(ip)) {
          wire.request(ip);
          // An IP that has failed stays the sample.
          sample = misses == 0 ? ip : sample;
          testing = false;
          testNanos = Instants.after(nowNanos, TEST_MILLIS);
        }
      }
    } else if (Instants.hasCome(resolveNanos, nowNanos)) {
      pending.clear();
    }
    resolveNanos = pending.isEmpty() ? Instants.NEVER : resolveNanos;
  }

  private void test(ServiceIp ip, Wire wire, long nowNanos) {
    if (!wire.owns(ip) || (testing && !wire.hasFailed())) {
      misses = 0;
      testNanos = Instants.NEVER;
      return;
    }
    if (testing) {
      misses = Math.min(misses + 1, MISSES_MAX);
      // The router may have lost the requests, or changed its MAC address.
      pending.addAll(misses == 1 ? claimed : Set.of());
      wire.resolve();
      wire.request(ip);
    }
    wire.ping(ip);
    testing = true;
    testNanos = Instants.after(nowNanos, misses == MISSES_MAX ? RETEST_MILLIS : TEST_MILLIS);
  }

  /** Returns an IP whose packets the router sends elsewhere. */
  public Optional<ServiceIp> misdirected() {
    return Optional.ofNullable(misses == MISSES_MAX ? sample : null);
  }
}
