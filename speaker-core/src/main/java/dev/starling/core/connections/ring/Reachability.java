package dev.starling.core.connections.ring;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.ownership.Assignment;
import dev.starling.election.NodeFacts;
import java.util.SortedMap;

/**
 * Tells from one election whether the packets of a drained connection still reach this node.
 *
 * <p>Suppose that n1 drains an IP, and the new owner n2 cannot forward packets, or shares no
 * segment with n1. n1's clients then never reach it again. Its connections stay in the kernel, so
 * the drain would run for its whole time, and delay the service's {@code onRelease} for nothing.
 * The same holds if n1 is on the small side of a partition, where the other side has elected an
 * owner. Such a drain ends after a short wait. See {@code
 * ConnectionsSimTest.aDrainEndsEarlyIfTheNextOwnerCannotForward} and {@code
 * anOwnerThatStaysCutOffEndsItsDrain}.
 *
 * <p>Ending a drain breaks its connections, so an IP without an owner counts as unreachable only if
 * nothing else explains that. A peer that has merely stopped or restarts is no other side of a
 * partition ({@code drain-beside-a-stopped-peer.txt}).
 */
public record Reachability(
    String node,
    MemberTable members,
    PeerHolders peers,
    KernelReport.Support support,
    Assignment assignment,
    SortedMap<String, NodeFacts> facts) {
  /**
   * Whether no node passes packets on, or this node's replies would not reach the clients.
   *
   * @param separated whether a node outside the view may serve this node's clients
   */
  public boolean isUnreachable(KeptIp ip, boolean tailOfAbsent, boolean separated) {
    NodeFacts self = facts.get(node);
    if (self == null || self.lastResortFor().stream().anyMatch(it -> it.contains(ip.ip()))) {
      return true;
    }
    String owner = assignment.owners().get(ip.ip());
    if (owner == null) {
      // The other side of a partition has an owner, and onRelease must not wait for long. An IP
      // without an election has neither.
      return separated
          && assignment.services().apply(ip.ip()) != null
          && 2 * (facts.size() + peers.stopped()) <= members.knownNodes().size()
          && !tailOfAbsent
          && !peers.isHeld(ip.ip())
          && !peers.isHeldByAbsent(ip)
          && !peers.awaitsSilentHolder(ip);
    }
    HolderReport theirs = peers.live().get(owner);
    NodeFacts member = owner.equals(node) ? null : facts.get(owner);
    return member != null
        && member.settled()
        && (theirs == null || !theirs.holds(ip.key()) || !theirs.sharesSegment(support));
  }

  /** The next owner may be starved, or get the plan that elects it much later than this node. */
  public boolean mayClaimLate(KeptIp ip) {
    String owner = assignment.owners().get(ip.ip());
    HolderReport theirs = owner == null ? null : peers.live().get(owner);
    return theirs != null && theirs.forwards() && !theirs.holds(ip.key());
  }
}
