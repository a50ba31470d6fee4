package dev.starling.speaker.feature;

/** The threads and the state of an optional feature in one running speaker. */
public interface FeatureEdge {
  /** The edge of a feature that has nothing to run. */
  FeatureEdge NONE = new FeatureEdge() {};
}
