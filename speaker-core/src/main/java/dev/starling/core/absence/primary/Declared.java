package dev.starling.core.absence.primary;

import dev.starling.core.absence.primary.protocol.PromotionObstacle;
import dev.starling.core.absence.primary.protocol.ReplicaReport;

/**
 * What a host declares about one IP of a service with a primary: one entry of its {@link
 * PrimaryField}.
 *
 * <p>The {@code report} is what the peers' state machines vote by. The other components serve the
 * election and the status: without them n2 would not know that n1 needs a longer delay to demote
 * itself, that an operator has asked n1 for a move, or why the chosen n1 is not promoted.
 *
 * @param delayNanos its own {@code takeoverDelay}, on which its demotion relies
 * @param lagging whether its standby check fails now, though that may not have made it unfit yet
 * @param obstacle why it is not promoted, if it is chosen
 * @param wish the move that an operator has asked this host for
 */
record Declared(
    ReplicaReport report,
    long delayNanos,
    boolean lagging,
    PromotionObstacle.Reason obstacle,
    Wish wish) {
  /** The entry of a host that does not know the IP. */
  static final Declared NONE = of(ReplicaReport.NONE);

  static Declared of(ReplicaReport report) {
    return new Declared(
        report,
        /* delayNanos= */ 0,
        /* lagging= */ false,
        PromotionObstacle.Reason.NONE,
        Wish.NONE);
  }

  /** See {@link ReplicaReport#afterReturn}. */
  Declared afterReturn() {
    return new Declared(report.afterReturn(), delayNanos, lagging, obstacle, wish);
  }

  /** Whether its settings let it be the primary. */
  boolean candidate() {
    return report.candidate();
  }
}
