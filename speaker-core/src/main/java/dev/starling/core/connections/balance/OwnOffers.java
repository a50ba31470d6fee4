package dev.starling.core.connections.balance;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.requests.Hop;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.health.serviceprobe.ServiceProbes;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which balanced IPs this node serves. It first joins the IP's ring, then passes the
 * service probes, and then <i>offers</i> to take new flows.
 *
 * <p>Suppose that n2 becomes fit for an IP that n1 owns. If n2 offered at once, flows could arrive
 * before it has the address. They could also arrive before the other nodes have n2 in their
 * <i>ring</i>, the rules that pass a packet on until a node knows its connection. And a broken
 * application would get real clients. So n2 waits for 0.5 s, and then for its probes. It withdraws
 * an offer without any wait. See {@code BalanceSimTest.plannedChangesBreakNothing} and {@code
 * ServiceProbeSimTest.aNodeThatFailsGetsNoShareEvenForAMoment}.
 *
 * <p>A host that has served through a restart of its speaker offers at once, since a gap would move
 * its flows away ({@code BalanceSimTest.aRestartOfAnySpeakersMovesNoBucket}).
 */
final class OwnOffers {
  /** By then the host has the address, and every holder has this node in its ring. */
  private static final long JOIN_NANOS = 500_000_000L;

  private final String node;
  private final PeerHolders peers;
  private final ServiceProbes probes;

  /** The IPs whose offers wait for the service probes. */
  private Set<ServiceIp> proving = Set.of();

  /** When the offer of each served IP begins. */
  private Map<ServiceIp, Long> fromNanos = Map.of();

  private Set<ServiceIp> offered = Set.of();
  private long joinNanos = Instants.NEVER;
  private long withdrawals;

  OwnOffers(String node, PeerHolders peers, ServiceProbes probes) {
    this.probes = probes;
    this.node = node;
    this.peers = peers;
  }

  /**
   * Chooses among the {@code ips}.
   *
   * @param holds tests whether this node is in an IP's ring already
   * @param resumes tests whether the host has served an IP through the start of this speaker
   */
  void choose(
      List<KeptIp> ips,
      ShareFitness fitness,
      Predicate<KeptIp> holds,
      Predicate<KeptIp> resumes,
      long nowNanos) {
    Map<ServiceIp, Long> next = new HashMap<>();
    Set<ServiceIp> before = offered;
    offered = new HashSet<>();
    Set<ServiceIp> joined = new HashSet<>();
    joinNanos = Instants.NEVER;
    for (KeptIp ip : ips) {
      if (isChosen(ip, fitness, holds.test(ip) || resumes.test(ip))) {
        long from = fromNanos.getOrDefault(ip.ip(), nowNanos + (resumes.test(ip) ? 0 : JOIN_NANOS));
        next.put(ip.ip(), from);
        if (Instants.hasCome(from, nowNanos)) {
          (before.contains(ip.ip()) || resumes.test(ip) ? offered : joined).add(ip.ip());
        } else {
          joinNanos = Instants.earlier(joinNanos, from);
        }
      }
    }
    if (!proving.containsAll(joined)) {
      probes.prove(ip -> joined.contains(ip) && !proving.contains(ip), nowNanos);
    }
    proving = probes.isProving() ? joined : Set.of();
    if (proving.isEmpty()) {
      offered.addAll(joined);
    }
    fromNanos = next;
    withdrawals += offered.containsAll(before) ? 0 : 1;
  }

  private boolean isChosen(KeptIp ip, ShareFitness fitness, boolean holds) {
    Balance balance = Balance.of(ip);
    if (!balance.includes(node) || fitness.obstacle(node, ip) != null) {
      return false;
    }
    Set<String> subset = fitness.subset(ip, balance);
    return subset == null || (subset.contains(node) && (holds || hasRoom(ip, subset)));
  }

  /* Draining nodes fill the ring too. One place stays free for a new owner. */
  private boolean hasRoom(KeptIp ip, Set<String> subset) {
    Set<String> ring = new HashSet<>(subset.stream().takeWhile(it -> !it.equals(node)).toList());
    peers.live().forEach((peer, theirs) -> ring.add(theirs.holds(ip.key()) ? peer : node));
    ring.add(node);
    return ring.size() < Hop.WIDE_SIZE_MAX;
  }

  /** Returns the IPs whose rings this node is in, in order to serve them. */
  Set<ServiceIp> served() {
    return fromNanos.keySet();
  }

  Set<ServiceIp> offered() {
    return offered;
  }

  /** Returns a counter that grows whenever this node stops taking some flows. */
  long withdrawals() {
    return withdrawals;
  }

  long deadlineNanos() {
    return joinNanos;
  }
}
