package dev.starling.status.feature;

import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.status.cluster.ClusterFeature;
import dev.starling.status.why.WhyFeature;
import org.jspecify.annotations.Nullable;

/**
 * All that an optional feature adds to the status, the verdict, {@code simulate} and {@code why}.
 * Every method has a default that adds nothing. An implementation is pure and has no state, and
 * {@code StatusFeatures} lists it.
 */
public interface StatusFeature extends ClusterFeature, WhyFeature {
  /**
   * Returns the feature's fields of a {@code NodeStatus}, as far as the core knows them, or null.
   */
  default @Nullable Record nodeFields(String node, Diagnosis diagnosis) {
    return null;
  }
}
