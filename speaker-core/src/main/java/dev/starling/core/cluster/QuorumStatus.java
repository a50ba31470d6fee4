package dev.starling.core.cluster;

import dev.starling.core.Silence;
import org.jspecify.annotations.Nullable;

/**
 * Whether the current view has a quorum, and which IPs may be claimed without one. {@link
 * QuorumTracker} derives it, and the claim rules read it.
 *
 * <p>Suppose that a firewall separates n3's speaker from n1 and n2. n3 wins every election in its
 * own view, so without these rules it would claim IPs that n1 still serves. A <i>quorum</i> is more
 * than half of the expected nodes, so at most one side has it. A <i>unique</i> IP, which must never
 * have two owners, needs one. Any other IP may be claimed without one, but only after a probe has
 * found no other owner ({@link #mustProbe}). A speaker that is alone also needs its <i>witness</i>,
 * usually the router, to answer. See {@code QuorumStatusTest}.
 *
 * @param members the number of expected nodes in the view
 * @param confirmed how many of them, this one included, have sent a description in this view;
 *     during a partition a view may list unreachable members
 * @param expected the number of expected nodes
 * @param witnessed whether a witness answers and the missing members had time to respond
 * @param largerHeard whether a larger group was heard
 * @param young whether the view is so new that descriptions may still be on their way, and this
 *     speaker had a valid lease when it installed the view; an owner then keeps its unique IPs
 * @param fresh whether the view is so new that descriptions may still be on their way, and this
 *     speaker had a lease or a quorum before; if the view is large enough, claims need no probe
 * @param ackOverdue whether a member has not acknowledged this speaker's description in time and
 *     elects by the previous one; both speakers could then count the other members as their quorum
 */
public record QuorumStatus(
    int members,
    int confirmed,
    int expected,
    boolean witnessed,
    boolean largerHeard,
    boolean young,
    boolean fresh,
    boolean ackOverdue) {
  public boolean hasQuorum() {
    return 2 * confirmed > expected && !ackOverdue;
  }

  /** Whether this side gives way to a larger group. A side with a quorum never does. */
  public boolean yields() {
    return largerHeard && !hasQuorum();
  }

  /** Whether the view is too small for a quorum, even with all descriptions. */
  public boolean isOutnumbered() {
    return 2 * members <= expected;
  }

  /** Whether the missing nodes are enough for a quorum of their own. */
  public boolean missingNodesAreQuorum() {
    return 2 * members < expected;
  }

  /** Whether {@link #mustProbe} will become true unless more descriptions arrive. */
  public boolean mustProbeSoon() {
    return !hasQuorum() && !mustProbe();
  }

  /** Whether a claim needs a duplicate address probe, because missing nodes may serve the IP. */
  public boolean mustProbe() {
    return !hasQuorum() && (isOutnumbered() || !fresh);
  }

  public boolean isAlone() {
    return members <= 1 && expected > 1;
  }

  /** Returns why this side may claim no IP of the given policy, or null if it may. */
  public @Nullable Silence silence(boolean unique) {
    if (yields()) {
      return Silence.YIELDING;
    }
    if (unique) {
      return hasQuorum() ? null : Silence.NO_MAJORITY;
    }
    return isAlone() && !witnessed ? Silence.ISOLATED : null;
  }

  /** Whether an owner keeps its IPs of the given policy for now, though it may claim no more. */
  public boolean keeps(boolean unique) {
    if (yields()) {
      // The owner probes the segment, and releases each IP that the larger group answers for.
      return !unique && mustProbe() && (witnessed || !isAlone());
    }
    return unique && young && 2 * members > expected;
  }
}
