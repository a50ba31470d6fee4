package dev.starling.speaker.report.why;

import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.core.LinkState;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.core.SpeakerStatus;
import dev.starling.speaker.core.ownership.OwnerTable;
import dev.starling.speaker.core.restart.Grace;
import dev.starling.speaker.source.ClusterService;
import dev.starling.speaker.status.node.NodeStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one speaker knows at one moment.
 *
 * @param status has its IPs in order, and ranks each only when it is read
 * @param cluster empty on hosts
 * @param election null if the event loop did not answer in time
 */
public record LocalState(
    SpeakerStatus status,
    List<ServicePlan> services,
    List<LinkState> links,
    NodeStatus node,
    BgpReport bgp,
    List<Grace> graces,
    List<ClusterService> cluster,
    OwnerTable.@Nullable Outcome election) {
  /** Returns the state without the cluster's other Services. */
  LocalState about(String service) {
    List<ClusterService> one = cluster.stream().filter(it -> it.name().equals(service)).toList();
    return new LocalState(status, services, links, node, bgp, graces, one, election);
  }
}
