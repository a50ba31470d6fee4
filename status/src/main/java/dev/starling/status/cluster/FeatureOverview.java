package dev.starling.status.cluster;

import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.step.problems.Problem;
import dev.starling.status.json.FeatureFields;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One optional feature's part of a {@link ClusterState}. All requests share that state, so an
 * implementation is immutable. A method that returns fields returns null if it has none.
 */
public interface FeatureOverview {
  /** The part of a feature that adds nothing. */
  FeatureOverview NONE = new FeatureOverview() {};

  /**
   * What this speaker knows of the cluster.
   *
   * @param own the features' fields of this speaker's status
   * @param reports by node, this one's included
   */
  record Sources(
      ElectionSnapshot election, FeatureFields own, Map<String, NodeReport> reports, IpTable ips) {}

  /** A problem of a node that no report has told. */
  record Unreported(String node, Problem problem) {}

  /** Returns the feature's fields of the {@link ClusterStatus}. */
  default @Nullable Record clusterFields() {
    return null;
  }

  /** Returns the feature's fields of a {@link ClusterStatus.Node}. */
  default @Nullable Record memberFields(String node) {
    return null;
  }

  /** Returns the feature's fields of an {@link IpPage.Ip}. */
  default @Nullable Record ipFields(IpTable.Row row) {
    return null;
  }

  /** Returns the problems that the verdict has beyond those in the members' reports. */
  default List<Unreported> unreported() {
    return List.of();
  }

  /**
   * Whether all members report this problem in the same words, also the node that is its peer. The
   * verdict then makes one finding of them all.
   */
  default boolean isReportedByAll(Problem problem) {
    return false;
  }

  /** Begins the feature's part of one simulation. */
  default FeatureForecast forecast(FeatureForecast.Scenario scenario) {
    return FeatureForecast.NONE;
  }
}
