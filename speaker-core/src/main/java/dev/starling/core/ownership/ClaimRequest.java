package dev.starling.core.ownership;

import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * An IP that this node has won, and for which it may probe the segment.
 *
 * <p>A speaker without a quorum must first find out whether a node outside its view still answers
 * for the IP. The election passes one request for each such IP to the {@link ForeignOwnerProbe}.
 * Who served the IP before decides whether the claim waits for the probe: without that, a node
 * would stop answering for its own IPs whenever it lost its peers.
 *
 * @param claimable whether only the probe delays the claim
 * @param together the IPs that must have the same owner; empty if there are none
 */
public record ClaimRequest(
    ServiceIp ip,
    ServicePlan service,
    Previous previous,
    boolean claimable,
    List<ServiceIp> together) {
  /** Which node served an IP before the election. */
  public enum Previous {
    /** No member is known to still serve the IP. */
    UNKNOWN,
    /** This speaker, without a break. */
    OWN,
    /** A draining member, which serves it until this speaker has taken over. */
    HANDED_OVER
  }
}
