package dev.starling.core.absence.stall;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Description;
import dev.starling.core.absence.restart.RestartGrace;
import dev.starling.core.absence.stall.SilentPeer.Grace;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.time.Instants;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides for which IPs of stalled peers this speaker answers, and which IPs cannot wait.
 *
 * <p>While n1's speaker is <i>stalled</i>, its host serves on and n1 keeps its IPs, but nothing on
 * n1 answers ARP. Without this class new clients would wait until the stall ends. So n2 and n3
 * answer with n1's MAC address, for the IPs that n1 owned when it was last heard ({@code
 * StallSimTest.aStallOfAnyNodeMovesNothingAndNewClientsAreServed}). When n1 may be evicted at any
 * moment, and for a unique IP, only the <i>successor</i> answers, the node that would own the IP
 * next. A late answer of another node would lead clients back to n1.
 *
 * <p>An IP that n1 wins during its stall needs a running speaker, and would have no owner for the
 * rest of n1's grace. For such an IP this class sets {@link SilentPeer#neededNanos}, at which
 * {@link StallGrace} revokes the grace.
 */
final class StallProxies {
  /** The inputs of the proxy answers, apart from the silent peers. */
  private record Input(
      long election,
      long serving,
      Standings standings,
      SortedMap<String, SortedSet<String>> usableLinks,
      boolean proxiesUnique,
      boolean leased) {}

  private final String node;
  private final StepContext step;
  private final MemberTable members;
  private final OwnerTable table;
  private final LinkTable links;
  private final RestartGrace restarts;
  private final StallTerms terms;
  private final Map<MemberId, SilentPeer> silent;
  private final ServingPeers serving;
  private @Nullable Input input;
  private Map<String, Map<ServiceIp, MacAddress>> proxied = Map.of();

  StallProxies(
      StepContext step,
      MemberTable members,
      OwnerTable table,
      LinkTable links,
      RestartGrace restarts,
      StallTerms terms,
      Map<MemberId, SilentPeer> silent,
      ServingPeers serving) {
    node = step.node();
    this.step = step;
    this.members = members;
    this.table = table;
    this.links = links;
    this.restarts = restarts;
    this.terms = terms;
    this.silent = silent;
    this.serving = serving;
  }

  /** Returns, by link, the MAC address to answer with; the same map until that may have changed. */
  Map<String, Map<ServiceIp, MacAddress>> answers() {
    return proxied;
  }

  /** Makes the next {@link #update} recompute the answers, after a silent peer has changed. */
  void invalidate() {
    input = null;
  }

  void clear() {
    proxied = Map.of();
  }

  /** {@code sparse} says that not all members observe one another. */
  void update(Assignment assignment, ElectionInputs now, boolean sparse, long nowNanos) {
    boolean proxiesUnique = now.quorum().silence(/* unique= */ true) == null && !sparse;
    var next =
        new Input(
            assignment.election(),
            serving.revision(),
            table.standings(),
            links.resolve(now.usableLinks()),
            proxiesUnique,
            step.hasLease());
    if (!next.equals(input)) {
      input = next;
      proxied = new TreeMap<>();
      for (SilentPeer peer : silent.values()) {
        if (peer.stalled && peer.grace == Grace.RUNNING) {
          proxyFor(peer, next, now.self(), nowNanos);
        }
      }
      serving.all().stream()
          .filter(peer -> peer.grace != Grace.RUNNING || peer.resumed)
          .forEach(peer -> proxyAsSuccessor(peer, next, now.facts()));
    }
  }

  /** Adds the answers for a peer within its grace, and finds when an IP needs that grace to end. */
  private void proxyFor(SilentPeer peer, Input now, @Nullable NodeFacts self, long nowNanos) {
    SortedMap<String, NodeFacts> all = members.facts(Description.UNKNOWN);
    all.compute(node, (_, _) -> self);
    SortedMap<String, NodeFacts> others = new TreeMap<>(all);
    others.remove(peer.node);
    peer.servedLinks.clear();
    // The election gives the peer the IPs of this speaker while that still settles, and those of a
    // node whose restart began before this speaker joined.
    boolean knowsOwners =
        self != null && self.settled() && !restarts.hasMissedAGraceOf(peer.node, others);
    long neededNanos = Instants.NEVER;
    for (IpRanking ranking : table.rankings().values()) {
      String before = peer.knownOwners.get(ranking.ip());
      String owner = table.owners().get(ranking.ip());
      if (!peer.node.equals(owner)) {
        // This speaker cannot take over from a dead node while stalled observers withhold its
        // lease.
        boolean orphaned = before != null && !before.equals(owner) && !others.containsKey(before);
        // After an outage no kernel renews the lease, so one of a pair must go on alone.
        // Beside a unique IP it waits for the sake of its quorum, but only while its host serves.
        boolean own =
            owner == null ? node.equals(before) : node.equals(owner) && !terms.isLeaseSealed();
        boolean stuck = orphaned || (own && others.size() == 1);
        if (stuck && !now.leased && !ranking.service().unique()) {
          neededNanos = Instants.earlier(neededNanos, nowNanos + step.leaseNanos());
        }
      } else if (terms.uniqueRoutes().contains(ranking.ip())) {
        neededNanos = nowNanos;
      } else if (peer.node.equals(before)) {
        boolean serves = knowsOwners && !peer.unclaimed.contains(ranking.ip());
        proxyOnLinks(peer, ranking, now, serves && mayAnswer(peer, ranking, now, others));
      } else if (before != null && !isCutOffWith(ranking, self)) {
        neededNanos = Instants.earlier(neededNanos, nowNanos + step.leaseNanos());
      }
    }
    peer.neededNanos =
        neededNanos == Instants.NEVER
            ? neededNanos
            : Instants.earlier(peer.neededNanos, neededNanos);
  }

  /* An eviction helps no IP if this node cannot serve it, and may be the one that is deaf. */
  private boolean isCutOffWith(IpRanking ranking, @Nullable NodeFacts self) {
    return self != null
        && (ranking.demand().touches(self.lastResortFor())
            || (self.draining() && silent.size() > 1))
        && silent.size() >= members.others().size();
  }

  /** Adds the answers for a peer whose grace was cut short, or that has only just resumed. */
  private void proxyAsSuccessor(SilentPeer peer, Input now, SortedMap<String, NodeFacts> facts) {
    for (ServiceIp ip : peer.servedIps()) {
      IpRanking ranking = table.rankings().get(ip);
      if (ranking != null
          && !terms.uniqueRoutes().contains(ip)
          && table.owners().getOrDefault(ip, peer.resumed ? "" : peer.node).equals(peer.node)
          && node.equals(ranking.successor(peer.node, facts))) {
        proxyOnLinks(peer, ranking, now, !ranking.service().unique() || now.proxiesUnique);
      }
    }
  }

  /*
   * Only the successor knows that no node has claimed the IP. Another observer may get the next
   * view later, and its reply would send a client back to the old owner.
   */
  private boolean mayAnswer(
      SilentPeer peer, IpRanking ranking, Input now, SortedMap<String, NodeFacts> others) {
    boolean unique = ranking.service().unique();
    if (!unique && !peer.nearEviction) {
      return true;
    }
    String successor = ranking.successor(peer.node, others);
    return unique
        ? now.proxiesUnique && node.equals(successor)
        : successor == null || node.equals(successor);
  }

  private void proxyOnLinks(SilentPeer peer, IpRanking ranking, Input now, boolean mayAnswer) {
    if (ranking.service().isDelivered()) {
      return;
    }
    SortedSet<String> own = ranking.service().linksOf(node);
    for (String name : own.isEmpty() ? ranking.service().linksOf(peer.node) : own) {
      for (String link : now.usableLinks.getOrDefault(name, Collections.emptySortedSet())) {
        peer.servedLinks.add(link);
        MacAddress mac = peer.macs.get(link);
        if (mac != null && mayAnswer) {
          proxied.computeIfAbsent(link, _ -> new TreeMap<>()).put(ranking.ip(), mac);
        }
      }
    }
  }
}
