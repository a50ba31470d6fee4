package dev.starling.core.ownership;

import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepEffects;

/**
 * A part that feeds or follows the election. The pipeline calls {@link #prepare} of all such parts,
 * runs the election, and then calls their {@link #emit}. This is how a part learns which IPs the
 * node owns, without the election knowing the part.
 */
public interface ElectionPart extends Part {
  /** Runs before the election, when this speaker has described itself. */
  default void prepare(ElectionInputs inputs, long nowNanos, StepEffects out) {}

  /** Acts on the latest result. Runs in every step, also if the result is unchanged. */
  default void emit(Assignment assignment, long nowNanos, StepEffects out) {}

  /** Adds the immutable record that an optional feature shows of the whole group's election. */
  default FeatureValues addToSnapshot(FeatureValues snapshot) {
    return snapshot;
  }
}
