package dev.starling.core.absence.primary.protocol;

/**
 * Why the host that the election has chosen is not promoted yet.
 *
 * <p>A host neither bids nor votes while it has an obstacle, such as an old primary whose host
 * still answers. The reason also travels to the members and into the status, and {@code FENCE}
 * starts the fence command. With a bare yes or no, an operator would see a service without a
 * primary, and not whether to wait, repair a host or run {@code starling promote}.
 *
 * @param peer the host that the reason is about, or empty
 */
public record PromotionObstacle(Reason reason, String peer) {
  public static final PromotionObstacle NONE = of(Reason.NONE);

  /** The order is on the wire. */
  public enum Reason {
    NONE,
    /** This side has fewer than half of the hosts. */
    NO_QUORUM,
    /** It has half, but has booted, paused or lost its witness since it last had a quorum. */
    TIE_LOST,
    /** It has half, and cannot tell a dead peer from a broken path. */
    NO_TIEBREAKER,
    /** The peer has not been silent for long enough. */
    SILENCE,
    /** The peer's host answers, and its speaker has not confirmed a demotion. */
    HOST_ANSWERS,
    FENCE,
    DEMOTION,
    DEMOTION_FAILED,
    UNFIT,
    /** The votes, or this host's disk, have yet to confirm the term. */
    TERM
  }

  public static PromotionObstacle of(Reason reason) {
    return new PromotionObstacle(reason, "");
  }

  public boolean exists() {
    return reason != Reason.NONE;
  }
}
