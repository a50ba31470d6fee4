package dev.starling.cli.doctor.rules;

import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.DrainCheck;
import dev.starling.status.cluster.IpPage;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the running speaker has answered.
 *
 * @param cluster its {@code /api/cluster}
 * @param ips one page of its {@code /api/ips}
 * @param drainCheck a new test of its forwarding paths; null if it has made none
 */
public record SpeakerView(ClusterStatus cluster, IpPage ips, @Nullable DrainCheck drainCheck) {
  /** A report lists no more problems, links or sessions than this. */
  static final int LISTED_MAX = 8;

  /** A view without a test of the paths. */
  public SpeakerView(ClusterStatus cluster, IpPage ips) {
    this(cluster, ips, null);
  }

  /** Returns the speaker's node name. */
  public String node() {
    return cluster.node();
  }

  /** Returns the speaker's own entry among the nodes. */
  public ClusterStatus.Node self() {
    return cluster.nodes().stream()
        .filter(ClusterStatus.Node::self)
        .findFirst()
        .orElseGet(() -> Json.empty(ClusterStatus.Node.class));
  }

  /** Returns the speaker's usable links, except the one that stands for its routers. */
  List<String> interfaces() {
    return self().usableLinks().stream().filter(link -> !link.equals(ServicePlan.ROUTED)).toList();
  }

  boolean isOnKubernetes() {
    return report().settings().values().containsKey(NodeReport.Settings.DRAIN_ANNOTATION);
  }

  NodeReport report() {
    return self().reported();
  }

  /** Returns the addresses of the speaker's BGP peers. */
  public List<String> routers() {
    NodeReport.Bgp bgp = report().bgp();
    return bgp == null
        ? List.of()
        : bgp.sessions().stream().map(NodeReport.Session::address).toList();
  }

  List<ClusterStatus.Node> peers() {
    return cluster.nodes().stream().filter(node -> !node.self()).toList();
  }

  /** Returns the owner of each listed IP that has an election; empty text if it has no owner. */
  public Map<ServiceIp, String> owners() {
    Map<ServiceIp, String> owners = new LinkedHashMap<>();
    for (var row : ips.ips()) {
      ServiceIp ip = ServiceIp.parse(row.ip());
      if (ip != null && row.elected()) {
        owners.put(ip, Objects.requireNonNullElse(row.owner(), ""));
      }
    }
    return owners;
  }
}
