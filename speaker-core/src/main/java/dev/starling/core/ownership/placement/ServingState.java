package dev.starling.core.ownership.placement;

import dev.starling.election.ServiceIp;
import java.util.Set;

/**
 * The circumstances in which a speaker serves the IPs that it owns.
 *
 * <p>Winning an IP is not the same as serving it: a node that is cut off wins all IPs in its own
 * view. {@link Holds} reads this record to decide whether a win earns a hold, and how senior that
 * hold is. Otherwise such a node would return with holds on IPs that no client has reached it for,
 * and take them from their real owners.
 *
 * @param leased whether it holds its lease
 * @param settled whether it is a candidate, so that its election names the true owners
 * @param quorum whether a majority has confirmed its view
 * @param cutOff whether it reaches neither its observers nor a witness
 * @param merging whether it yields to a larger group, or settles again after the merge
 * @param provisional the IPs that it serves, if at all, without earning a hold
 */
public record ServingState(
    boolean leased,
    boolean settled,
    boolean quorum,
    boolean cutOff,
    boolean merging,
    Set<ServiceIp> provisional) {
  static final ServingState STARTING =
      new ServingState(
          /* leased= */ true,
          /* settled= */ false,
          /* quorum= */ false,
          /* cutOff= */ false,
          /* merging= */ false,
          Set.of());
}
