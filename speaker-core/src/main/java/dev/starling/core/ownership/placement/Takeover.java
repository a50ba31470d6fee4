package dev.starling.core.ownership.placement;

/**
 * How another node takes a service over from its owner.
 *
 * <p>An ordinary IP moves as soon as its owner has left the view. That is too early for a database,
 * whose old primary may only be cut off, and must stop first. This record carries the settings for
 * such services to the parts in {@code absence}, which delay the claim and decide the promotion.
 *
 * @param delayNanos how long the IPs wait for an owner that has left the view without a word
 * @param promotes whether {@code onClaim} makes a primary, which needs a quorum
 * @param replicated whether each host has a copy of the data, which can fall behind
 * @param hasOnStandbyChange whether the primary tells its application when it is the only copy
 * @param checksStandby whether a check with {@code when: standby} tells if a standby is fit
 * @param checkLagNanos how long the checks of a primary may take to notice that its application has
 *     died; 0 without such checks, and for a service without a primary
 */
public record Takeover(
    long delayNanos,
    boolean promotes,
    boolean replicated,
    boolean hasOnStandbyChange,
    boolean checksStandby,
    long checkLagNanos) {
  /** The winner of the election claims at once. */
  public static final Takeover AT_ONCE =
      new Takeover(
          /* delayNanos= */ 0,
          /* promotes= */ false,
          /* replicated= */ false,
          /* hasOnStandbyChange= */ false,
          /* checksStandby= */ false,
          /* checkLagNanos= */ 0);

  public boolean waits() {
    return promotes || delayNanos > 0;
  }

  /** Returns how long a cut-off owner keeps its role. The rest of the delay is for its demotion. */
  public long toleranceNanos() {
    return delayNanos / 10 * 7;
  }
}
