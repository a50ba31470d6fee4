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

  /** The order is on the wire, up to {@code TERM}. */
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
    TERM,
    /** Too few hosts have a record of the service, and the peer is a candidate that is missing. */
    NO_RECORD,
    /** The service has had no primary yet, and the peer is a candidate whose settings lack it. */
    LACKS_SERVICE,
    /** The peer may be the primary, and an edit has taken it out of the settings. */
    UNLISTED;

    /** Returns the nearest reason that every supported release can read. */
    public Reason onWire() {
      return switch (this) {
        case NO_RECORD, LACKS_SERVICE -> TIE_LOST;
        case UNLISTED -> HOST_ANSWERS;
        default -> this;
      };
    }
  }

  public static PromotionObstacle of(Reason reason) {
    return new PromotionObstacle(reason, "");
  }

  static PromotionObstacle about(KnownHost peer, Reason reason) {
    return reason == Reason.NONE ? NONE : new PromotionObstacle(reason, peer.name());
  }

  public boolean exists() {
    return reason != Reason.NONE;
  }
}
