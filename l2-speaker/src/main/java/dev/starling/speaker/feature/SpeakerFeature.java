package dev.starling.speaker.feature;

/**
 * What an optional feature adds to the daemon. An implementation has no state; what belongs to one
 * running speaker is in its {@link FeatureEdge}.
 */
public interface SpeakerFeature {
  /**
   * Creates the feature's edge. The speaker is still being built, so the edge must not yet start a
   * thread, call back or change the host.
   */
  default FeatureEdge connect(FeatureContext speaker) {
    return FeatureEdge.NONE;
  }
}
