package dev.starling.core.health.serviceprobe;

import dev.starling.election.ServiceIp;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the service probes test on this node. The collections must not be modified.
 *
 * @param assigned on Kubernetes, the IPs of all Services, also of those without an endpoint or a
 *     port to probe
 */
public record ServiceProbePlan(
    boolean enabled, Map<ServicePort, Target> targets, Map<ServiceIp, Pods> assigned) {
  public static final ServiceProbePlan NONE = new ServiceProbePlan(false, Map.of(), Map.of());

  /** The most ports of one service that are probed. */
  public static final int PORTS_MAX = 4;

  /**
   * The Pods to which this node sends a Service's requests.
   *
   * @param local whether some run on this node
   * @param remote whether some run elsewhere
   * @param onlyOn the one other node that has Pods, or null. A list of all nodes would change the
   *     plan with each Pod that moves
   * @param onHosts whether the endpoints are outside the Pod network, and so prove nothing about it
   */
  public record Pods(boolean local, boolean remote, @Nullable String onlyOn, boolean onHosts) {
    public static final Pods ON_HOSTS =
        new Pods(/* local= */ false, /* remote= */ false, /* onlyOn= */ null, /* onHosts= */ true);
    public static final Pods NONE =
        new Pods(/* local= */ false, /* remote= */ false, /* onlyOn= */ null);
    public static final Pods LOCAL =
        new Pods(/* local= */ true, /* remote= */ false, /* onlyOn= */ null);

    public Pods(boolean local, boolean remote, @Nullable String onlyOn) {
      this(local, remote, onlyOn, false);
    }

    /** Returns the Pods of two Services that share an IP. */
    public Pods and(Pods other) {
      String one = remote ? onlyOn : other.onlyOn;
      boolean same = !other.remote || Objects.equals(one, other.onlyOn);
      return new Pods(
          local || other.local,
          remote || other.remote,
          same ? one : null,
          onHosts && other.onHosts);
    }
  }

  /**
   * The service behind a port.
   *
   * @param nodes those that should all answer a probe alike; null for any node. Without any, the
   *     port only serves to test the data plane and the Pod network
   * @param checked whether a health check notices when the server stops
   * @param guessed whether the port is a check's, which clients may not use
   * @param pods those that the probes are sure to draw from
   */
  public record Target(
      String service, @Nullable Set<String> nodes, boolean checked, boolean guessed, Pods pods) {

    /**
     * Whether a network policy sees a peer's own address through this node, but not through all.
     */
    boolean exposesProbes() {
      return nodes == null && pods.local;
    }

    boolean isServedBy(String node) {
      return nodes == null || nodes.contains(node);
    }
  }
}
