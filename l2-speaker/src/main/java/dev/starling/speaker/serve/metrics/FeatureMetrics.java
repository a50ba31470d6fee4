package dev.starling.speaker.serve.metrics;

import dev.starling.core.step.FeatureValues;
import dev.starling.status.node.NodeStatus;
import java.util.Set;

/** The metrics of an optional feature. An implementation has no state. */
public interface FeatureMetrics {
  /**
   * What one scrape has read.
   *
   * @param owned the IPs that this node owns; reading them from the status would rank each again
   * @param counters what the features' edges have counted
   */
  record Readings(NodeStatus status, Set<String> owned, FeatureValues counters) {}

  /** Returns every metric that {@link #sample} may set. */
  MetricTable table();

  /** Sets the series of one scrape. A speaker that does not use the feature sets none. */
  void sample(Readings readings, Sample sample);
}
