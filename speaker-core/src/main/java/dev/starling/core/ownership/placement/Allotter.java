package dev.starling.core.ownership.placement;

import dev.starling.core.step.Part;

/**
 * The way by which an optional feature ranks the nodes. Without one, a hash of node and IP chooses
 * among equal nodes, and may give n1 five IPs and n2 one.
 *
 * <p>An allotter chooses the IPs that its own node should have, its {@link Allotment}, and passes
 * them to {@link Placement#declare}, which tells the peers. Health, {@code prefer} and {@code
 * failback} come before an allotment, and the hash after it.
 *
 * <p>The feature only decides what its own node declares. All nodes then rank by the same
 * declarations, so they agree on the owner even if n1 has the feature turned on and n2 has not.
 */
public interface Allotter extends Part {
  /**
   * Brings the allotment up to date, after {@link Placement#update} has done so for the rest of the
   * standing. Runs before a description is sent, and after an election.
   *
   * @param bytesMax the room that the description has for the standing
   */
  void update(int bytesMax, long nowNanos);
}
