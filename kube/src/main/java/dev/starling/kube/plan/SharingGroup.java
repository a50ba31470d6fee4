package dev.starling.kube.plan;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceVerdict;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.WithheldReason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Services that are connected by shared IPs, directly or through another Service. A Service that
 * shares no IP is a group of one.
 *
 * <p>Suppose that a dual-stack Service shares its IPv4 address with one Service and its IPv6
 * address with another. Its two IPs belong on one node. If a preference or a demotion applied to
 * only one of them, they would part. So the planners of both treat a group as a whole. {@code
 * PlacementPlannerTest.theRuleCoversAllIpsOfServicesThatAreConnectedByOthers} shows that.
 *
 * @param services the oldest first
 */
record SharingGroup(List<KubeService> services, Set<ServiceIp> ips) {
  /** The reasons with which a Service stays in its group, so that a shared IP does not flap. */
  private static final Set<WithheldReason> HOLDING =
      EnumSet.of(
          WithheldReason.NO_SERVABLE_ENDPOINT,
          WithheldReason.SHARED_IP_WITH_SERVICE_SELECTOR,
          WithheldReason.NO_MATCHING_ADVERTISEMENT,
          WithheldReason.NO_CANDIDATE,
          WithheldReason.TOO_MANY_SERVICES,
          WithheldReason.UNIQUE_NEEDS_OBSERVERS);

  /** Returns the groups of all Services that hold their IPs. */
  static List<SharingGroup> all(Snapshot snapshot, SortedMap<ObjectName, ServiceVerdict> verdicts) {
    Map<ObjectName, List<ServiceIp>> held = new HashMap<>();
    Map<ServiceIp, List<KubeService>> holders = new HashMap<>();
    for (KubeService service : snapshot.services().values()) {
      List<ServiceIp> ips = heldBy(service, verdicts.get(service.name()));
      held.put(service.name(), ips);
      ips.forEach(ip -> holders.computeIfAbsent(ip, _ -> new ArrayList<>()).add(service));
    }
    List<SharingGroup> groups = new ArrayList<>();
    for (KubeService service : snapshot.services().values()) {
      SortedSet<KubeService> members = new TreeSet<>(KubeService.BY_AGE);
      Set<ServiceIp> ips = new HashSet<>();
      Deque<ServiceIp> open = new ArrayDeque<>(held.getOrDefault(service.name(), List.of()));
      while (!open.isEmpty()) {
        ServiceIp ip = open.pop();
        for (KubeService holder : holders.getOrDefault(ip, List.of())) {
          ips.add(ip);
          if (members.add(holder)) {
            open.addAll(held.getOrDefault(holder.name(), List.of()));
          }
        }
        holders.remove(ip);
      }
      if (!members.isEmpty()) {
        groups.add(new SharingGroup(List.copyOf(members), ips));
      }
    }
    return groups;
  }

  static List<ServiceIp> heldBy(KubeService service, @Nullable ServiceVerdict verdict) {
    return switch (verdict) {
      case ServiceVerdict.Announced announced -> announced.ips();
      case ServiceVerdict.Withheld withheld when HOLDING.contains(withheld.reason()) ->
          service.ingress().stream().map(ServiceIp::parse).filter(Objects::nonNull).toList();
      case null, default -> List.of();
    };
  }
}
