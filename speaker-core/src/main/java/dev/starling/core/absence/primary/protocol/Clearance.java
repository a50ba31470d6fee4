package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.PromotionObstacle.Reason;

/**
 * The three facts that a promotion needs. The bidder and each voter establish all three for
 * themselves, and a bid is the only way to become the primary. Each fact needs evidence: what a
 * host does not know is an obstacle.
 *
 * @param mayDecide this side has a quorum, and a record of every earlier promotion
 * @param hasStopped no other host is the primary
 * @param isCurrent the bidder has the newest data
 */
record Clearance(
    PromotionObstacle mayDecide, PromotionObstacle hasStopped, PromotionObstacle isCurrent) {
  /**
   * Judges a bidder, which may be this host.
   *
   * @param fitness what the bidder has found about its own data
   * @param copy its {@link Memory#copy}
   */
  static Clearance of(
      String bidder, Fitness fitness, long copy, Rivals rivals, TermHistory history) {
    boolean current = fitness.allowsPromotion() && copy >= history.requiredCopy();
    PromotionObstacle record = rivals.isUnopposed(bidder) ? PromotionObstacle.NONE : history.gap();
    return new Clearance(
        record.exists() ? record : rivals.quorum(bidder),
        rivals.proof(bidder),
        current ? PromotionObstacle.NONE : PromotionObstacle.of(Reason.UNFIT));
  }

  /**
   * Returns the first fact that is missing, or no obstacle. The data comes first, because an
   * obstacle of the other two may start a fence, which must not serve a host that cannot take over.
   */
  PromotionObstacle obstacle() {
    // A first start that lacks a host is not yet a question of data.
    if (mayDecide.reason() == Reason.NO_RECORD || mayDecide.reason() == Reason.LACKS_SERVICE) {
      return mayDecide;
    }
    return isCurrent.exists() ? isCurrent : mayDecide.exists() ? mayDecide : hasStopped;
  }
}
