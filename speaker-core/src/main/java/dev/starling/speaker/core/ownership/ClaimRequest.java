package dev.starling.speaker.core.ownership;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.ServicePlan;

/**
 * An IP that the election gives to this node.
 *
 * @param previous who served the IP until now
 * @param claimable whether the quorum rules allow the claim at this moment
 */
public record ClaimRequest(
    ServiceIp ip, ServicePlan service, Previous previous, boolean claimable) {
  /** Who served an IP before the election. */
  public enum Previous {
    /** No member that is known to serve it still. */
    UNKNOWN,
    /** This speaker, without a break. */
    OWN,
    /** A draining member, which serves it until this speaker has taken over. */
    HANDED_OVER
  }
}
