package dev.starling.status.cluster;

import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.election.ServiceIp;
import dev.starling.status.node.NodeStatus;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What an optional feature adds to the members' reports, and to the overview that joins them. */
public interface ClusterFeature {
  /** Returns the feature's fields of this node's {@link NodeReport}; only speakers read them. */
  default @Nullable Record reportFields(NodeStatus status, ElectionSnapshot election) {
    return null;
  }

  /** Returns the IPs whose traffic reaches no node, although they have an owner. */
  default Set<ServiceIp> unreachable(ElectionSnapshot election) {
    return Set.of();
  }

  /** Returns the feature's part of the cluster's state at one moment. */
  default FeatureOverview overview(FeatureOverview.Sources sources) {
    return FeatureOverview.NONE;
  }
}
