package dev.starling.speaker.core.probe;

import dev.starling.election.ServiceIp;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the service probes test on this node. The collections must not be modified.
 *
 * @param assigned on Kubernetes, the IPs of all Services, also of those without an endpoint
 */
public record ProbePlan(
    boolean enabled, Map<ServicePort, Target> targets, Set<ServiceIp> assigned) {
  public static final ProbePlan NONE = new ProbePlan(false, Map.of(), Set.of());

  /** The most ports of one service that are probed. */
  public static final int PORTS_MAX = 4;

  /**
   * The service behind a port.
   *
   * @param nodes those that should all answer a probe alike; null for any node. Without any, the
   *     port only serves to test the data plane
   * @param checked whether a health check notices when the server stops
   * @param guessed whether the port is a check's, which clients may not use
   */
  public record Target(
      String service, @Nullable Set<String> nodes, boolean checked, boolean guessed) {
    public Target(String service, @Nullable Set<String> nodes, boolean checked) {
      this(service, nodes, checked, false);
    }

    boolean isServedBy(String node) {
      return nodes == null || nodes.contains(node);
    }
  }
}
