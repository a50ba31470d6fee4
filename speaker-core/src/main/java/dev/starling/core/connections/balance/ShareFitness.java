package dev.starling.core.connections.balance;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.balance.buckets.BalanceStatus.LeftOut;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.election.Election;
import dev.starling.election.NodeFacts;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Tells from one election which nodes could serve a balanced IP, and why the others cannot.
 *
 * <p>Suppose that n2 is drained, fails a health check or has lost its link. It could not own the
 * IP, and it must not get a part of its flows either, or those clients would fail. n2 asks this
 * record about itself before it offers to serve, and the owner asks about n2 before it fills its
 * table. Both use the facts of the election, so shares and owners follow the same rules. See {@code
 * BalanceSimTest.aCheckThatFailsEverywhereOrOnOneNodeBreaksNothing}.
 *
 * <p>A peer whose speaker restarts keeps its last offer, since its host serves on. If Kubernetes
 * Services share the IP, a node with the Pods of only one may serve that one, although it is no
 * candidate (SharedBalanceSimTest).
 *
 * @param node this node
 * @param forwards whether this host can pass packets on
 */
record ShareFitness(
    String node,
    boolean forwards,
    Admission admission,
    OwnerTable table,
    SortedMap<String, NodeFacts> facts,
    PeerHolders peers,
    PeerOffers offers) {

  /** Whether the plan lets the node serve the IP. */
  boolean isPlanned(String name, KeptIp ip) {
    NodeFacts member = facts().get(name);
    if (member != null && member.voteOnly()) {
      return false;
    }
    IpRanking ranking = table.rankings().get(ip.ip());
    return ranking == null || Balance.of(ip).shared() || isEligible(name, ranking);
  }

  private static boolean isEligible(String name, IpRanking ranking) {
    return ranking.service().eligibility().of(name) != null;
  }

  /** Returns what keeps a node from serving the IP, or null. */
  @Nullable LeftOut obstacle(String name, KeptIp ip) {
    if (offers.isRestarting(name)) {
      return offers.has(name, ip) ? null : LeftOut.NO_CANDIDATE;
    }
    NodeFacts member = facts.get(name);
    IpRanking ranking = table.rankings().get(ip.ip());
    if (member == null || member.draining()) {
      return member == null ? LeftOut.NO_CANDIDATE : LeftOut.DRAINING;
    }
    LeftOut unfit =
        unfitness(name, ip, ranking == null ? ip.rule().service() : ranking.service().name());
    if (unfit != null) {
      return unfit;
    }
    if (ranking == null ? !member.settled() : !isCandidate(member, ip, ranking)) {
      return LeftOut.NO_CANDIDATE;
    }
    if (name.equals(node)) {
      return forwards ? null : LeftOut.CANNOT_FORWARD;
    }
    HolderReport theirs = peers.live().get(name);
    if (theirs == null) {
      return LeftOut.NOT_OFFERED;
    }
    return theirs.forwards() ? null : LeftOut.CANNOT_FORWARD;
  }

  /** A node with the Pods of only one Service of a shared IP serves, but is not in the election. */
  private boolean isCandidate(NodeFacts member, KeptIp ip, IpRanking ranking) {
    if (!Balance.of(ip).shared() || isEligible(member.node(), ranking)) {
      return Election.isCandidate(ranking.demand(), member);
    }
    return member.settled()
        && !table.refusing(ip.ip()).contains(member.node())
        && !member.usableLinks().isEmpty()
        && !ranking.demand().touches(member.lastResortFor());
  }

  private @Nullable LeftOut unfitness(String name, KeptIp ip, String service) {
    boolean own = name.equals(node);
    if (own && !ip.rule().hasBackend()) {
      return LeftOut.UNHEALTHY;
    }
    LeftOut unfit =
        switch (own
            ? admission.rank().unfitness(service, ip.ip())
            : table.standings().unfitness(name, ip.ip())) {
          case null -> null;
          case PROBE_FAILED -> LeftOut.PROBE_FAILED;
          case PROBE_PENDING -> LeftOut.NOT_OFFERED;
          case UNHEALTHY, CORDONED, NETWORK_UNAVAILABLE -> LeftOut.UNHEALTHY;
          // On a shared IP these may be for a Service that the node has no Pod of.
          case PODS_TERMINATING, PROXY_NOT_READY ->
              Balance.of(ip).shared() ? null : LeftOut.UNHEALTHY;
        };
    boolean damped = admission.isDamped(name, service) && !name.equals(table.owners().get(ip.ip()));
    // The owner of a shared IP may be unable to serve in its place.
    return unfit == null && damped && !Balance.of(ip).shared() ? LeftOut.DAMPED : unfit;
  }

  /**
   * Returns the nodes that should serve the IP, in a stable order; null if there is room for all.
   */
  @Nullable Set<String> subset(KeptIp ip, Balance balance) {
    IpRanking ranking = table.rankings().get(ip.ip());
    if (ranking == null || ranking.hashed().size() <= Balance.NODES_MAX) {
      return null;
    }
    return balance.choose(
        ranking.hashed().stream()
            .filter(name -> balance.includes(name) && obstacle(name, ip) == null)
            .toList());
  }
}
