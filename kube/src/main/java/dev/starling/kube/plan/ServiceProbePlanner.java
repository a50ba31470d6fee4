package dev.starling.kube.plan;

import dev.starling.core.Plan;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.health.serviceprobe.ServiceProbePlan.Pods;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.Admitted;
import dev.starling.kube.model.Endpoints;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ServiceTraffic;
import dev.starling.kube.model.Snapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/**
 * Chooses the targets of the service probes. These are TCP connections to a Service's IP, by which
 * the speakers find a node that answers ARP but serves nothing, as after a failure of its Pod
 * network. Without targets, such a node would keep its IPs.
 *
 * <p>The target is the first TCP port of each Service that this node can serve. A failure must be
 * this node's fault, so a Service without an endpoint is left out, and so is a {@code Local} one
 * without a Pod here. Each target also says where the Pods are, and whether the results of
 * different nodes are comparable. {@code
 * ClusterPlannerTest.aServiceIsProbedAtItsFirstTcpPortUnlessTheSourceMattersOrProbesAreOff} shows
 * that.
 */
public final class ServiceProbePlanner {
  private ServiceProbePlanner() {}

  /** Takes the Services that have their IPs, and the IPs that this node may announce. */
  public static ServiceProbePlan plan(
      Snapshot snapshot, List<Admitted> services, Plan owned, BgpPlan routed, String self) {
    Set<ServiceIp> announced = new HashSet<>();
    owned.services().stream()
        .filter(it -> it.eligibility().of(self) != null || !owned.drain().isEmpty())
        .forEach(it -> announced.addAll(it.ips()));
    routed.services().stream()
        .filter(it -> it.isEligible() || !owned.drain().isEmpty())
        .forEach(it -> announced.addAll(it.ips()));
    var endpoints = new Endpoints(snapshot.endpoints());
    var plan = new ServiceProbePlan(/* enabled= */ true, new LinkedHashMap<>(), new HashMap<>());
    for (Admitted each : services) {
      KubeService service = each.service();
      Pods pods = podsOf(service, endpoints, self);
      each.ips().forEach(ip -> plan.assigned().merge(ip, pods, Pods::and));
      Set<String> nodes = service.isLocal() ? endpoints.nodesOf(service.name()) : null;
      int port =
          service.traffic().ports().stream()
              .filter(it -> !it.udp())
              .mapToInt(ServiceTraffic.Port::number)
              .findFirst()
              .orElse(0);
      if (port != 0
          && endpoints.areServable(service.name())
          && (nodes == null || nodes.contains(self))) {
        // With affinity, all probes may reach one Pod on this node.
        boolean sticks = pods.local() && service.traffic().clientAffinity();
        var target =
            new ServiceProbePlan.Target(
                service.name().toString(),
                dependsOnSource(service) ? Set.of() : nodes,
                /* checked= */ false,
                /* guessed= */ false,
                sticks ? Pods.LOCAL : pods);
        each.ips().stream()
            .filter(announced::contains)
            .forEach(ip -> plan.targets().putIfAbsent(new ServicePort(ip, port), target));
      }
    }
    return plan;
  }

  private static Pods podsOf(KubeService service, Endpoints endpoints, String self) {
    if (service.pods().onHosts()) {
      return Pods.ON_HOSTS;
    }
    if (service.isLocal()) {
      return Pods.LOCAL;
    }
    Set<String> nodes = endpoints.nodesOf(service.name());
    List<String> others = nodes.stream().filter(it -> !it.equals(self)).limit(2).toList();
    boolean local = nodes.contains(self);
    return new Pods(
        local, !local || !others.isEmpty(), others.size() == 1 ? others.getFirst() : null);
  }

  /** Whether the Service treats clients by source address, so that probes are not comparable. */
  private static boolean dependsOnSource(KubeService service) {
    return service.traffic().sourceRanges() != null || service.traffic().clientAffinity();
  }
}
