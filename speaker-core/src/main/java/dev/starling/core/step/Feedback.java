package dev.starling.core.step;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;

/**
 * The facts that flow backwards, from a part to one that comes before it in a step. No part holds a
 * later one for such a fact, so this record shows every circle among them.
 *
 * <p>The pipeline takes the facts between the stages of a full step: after the event is recorded,
 * after the election, and at the end. So they are never older than the previous stage.
 *
 * @param anyPeerStalled a peer's speaker is silent, and its host answers
 * @param allPeersLate the peers have just fallen silent together, as in a pause of the switch
 * @param awaitsSource a new speaker does not know yet whether its plan is out of date
 * @param awaitsKernel the kernel has yet to get the rules that keep connections
 * @param routed the IPs that this node announces to routers
 * @param failbackDelays the delays of all members after repeated failures
 */
public record Feedback(
    boolean anyPeerStalled,
    boolean allPeersLate,
    boolean awaitsSource,
    boolean awaitsKernel,
    Set<ServiceIp> routed,
    List<Delayed> failbackDelays) {
  static final Feedback NONE =
      new Feedback(
          /* anyPeerStalled= */ false,
          /* allPeersLate= */ false,
          /* awaitsSource= */ false,
          /* awaitsKernel= */ false,
          Set.of(),
          List.of());

  /** A node that must wait before it serves again. An empty service stands for all. */
  public record Delayed(String node, String service) {}
}
