package dev.starling.kube.plan;

import dev.starling.core.ownership.placement.ClusterDemotion;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceVerdict;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.WithheldReason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the IPs for which this node should rank after the others, although it is still a candidate.
 * Such a <em>demotion</em> moves an IP before trouble, and leaves it in place if no node is better.
 * There are three causes:
 *
 * <ul>
 *   <li>The node is cordoned, and may soon be switched off.
 *   <li>A {@code Local} Service has only terminating Pods here. If the IP stayed until they end,
 *       clients would fail until it has moved.
 *   <li>A {@code Local} Service has its first Pod here, but kube-proxy may not forward to it yet;
 *       see {@link ProxyWaits}.
 * </ul>
 *
 * <p>Each node declares its own demotions to its peers. If n1 and n2 each derived them from their
 * watches, which see a change at different times, they would elect different owners meanwhile.
 * {@code DemotionPlannerTest} shows each cause.
 */
public final class DemotionPlanner {
  /**
   * A node without a Pod declares its demotion in advance, or its peers would elect it for a moment
   * when one becomes ready. Every peer keeps those entries, hence the limit. Beyond it the old
   * owner answers through that moment, as after any change of the plan.
   */
  static final int IN_ADVANCE_MAX = 64;

  private DemotionPlanner() {}

  /**
   * Returns the demotions of the node {@code self}. IPs that share a Service get the same.
   *
   * @param leavesCordon tests whether an IP should leave a cordoned node
   */
  public static Map<ServiceIp, ClusterDemotion> plan(
      Snapshot snapshot,
      Planned planned,
      String self,
      Predicate<ServiceIp> leavesCordon,
      ProxyWaits waits,
      long nowNanos) {
    Map<ObjectName, ProxyWaits.Pods> local = localPods(snapshot, planned, self);
    waits.update(local, nowNanos);
    KubeNode node = snapshot.nodes().get(self);
    boolean cordoned = node != null && node.unschedulable();
    Map<ServiceIp, ClusterDemotion> byIp = new HashMap<>();
    if (!cordoned && local.keySet().stream().allMatch(name -> waits.of(name) == null)) {
      return byIp;
    }
    int inAdvance = 0;
    for (SharingGroup group : SharingGroup.all(snapshot, planned.verdicts())) {
      ClusterDemotion worst =
          cordoned && group.ips().stream().anyMatch(leavesCordon) ? ClusterDemotion.CORDONED : null;
      for (KubeService service : group.services()) {
        ClusterDemotion own = waits.of(service.name());
        boolean idle = own == ClusterDemotion.PROXY_NOT_READY && !waits.isWaiting(service.name());
        inAdvance += idle ? 1 : 0;
        if (own != null && (!idle || inAdvance <= IN_ADVANCE_MAX)) {
          worst = worst == null ? own : worst.worst(own);
        }
      }
      if (worst != null) {
        for (ServiceIp ip : group.ips()) {
          byIp.put(ip, worst);
        }
      }
    }
    return byIp;
  }

  private static Map<ObjectName, ProxyWaits.Pods> localPods(
      Snapshot snapshot, Planned planned, String self) {
    Set<ObjectName> serving = new HashSet<>();
    Set<ObjectName> ready = new HashSet<>();
    for (KubeEndpoints slice : snapshot.endpoints()) {
      for (KubeEndpoints.Endpoint endpoint : slice.endpoints()) {
        if (self.equals(endpoint.node()) && endpoint.isServable()) {
          (endpoint.isReady() ? ready : serving).add(slice.service());
        }
      }
    }
    List<ServiceIp> own = internalIps(snapshot.nodes().get(self));
    Map<ObjectName, ProxyWaits.Pods> local = new HashMap<>();
    for (KubeService service : snapshot.services().values()) {
      ObjectName name = service.name();
      List<ServiceIp> ips =
          service.isLocal() ? announcedIps(service, planned.verdicts().get(name)) : List.of();
      if (!ips.isEmpty()) {
        ClusterDemotion unready =
            serving.contains(name)
                ? ClusterDemotion.PODS_TERMINATING
                : ClusterDemotion.PROXY_NOT_READY;
        List<Boolean> families = ips.stream().map(ServiceIp::isIpv6).distinct().toList();
        List<ServiceIp> addresses =
            families.stream()
                .flatMap(ipv6 -> own.stream().filter(ip -> ipv6.equals(ip.isIpv6())).limit(1))
                .toList();
        local.put(
            name,
            new ProxyWaits.Pods(
                ready.contains(name) ? null : unready,
                service.healthCheckPort(),
                addresses,
                families.size() > 1));
      }
    }
    return local;
  }

  /** A Service without an advertisement for layer 2 may have one for BGP. */
  private static List<ServiceIp> announcedIps(
      KubeService service, @Nullable ServiceVerdict verdict) {
    return verdict instanceof ServiceVerdict.Withheld it
            && it.reason() != WithheldReason.NO_MATCHING_ADVERTISEMENT
        ? List.of()
        : SharingGroup.heldBy(service, verdict);
  }

  private static List<ServiceIp> internalIps(@Nullable KubeNode node) {
    return node == null
        ? List.of()
        : node.addresses().stream()
            .filter(KubeNode.Address::isInternal)
            .flatMap(address -> Stream.ofNullable(ServiceIp.parse(address.text())))
            .toList();
  }
}
