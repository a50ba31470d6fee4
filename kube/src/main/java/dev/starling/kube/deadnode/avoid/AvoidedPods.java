package dev.starling.kube.deadnode.avoid;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.watch.readers.CountedSlice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Selects the Pod addresses that get no new flows from this node, among those whose Pods are in
 * doubt because their host is or was silent.
 *
 * <p>n3 is silent. The Service {@code web} has Pods on n2 and n3, so the one on n3 is avoided. The
 * only Pod of {@code db} is on n3, and is left alone: kube-proxy has no other to pick, and the
 * suspicion may be wrong. Each address family counts on its own ({@code
 * AvoidedPodsTest#aPodIsAvoidedOnlyIfAnotherOfItsFamilyCanServe}).
 *
 * <p>The addresses come from the EndpointSlices, because Calico ignores a Node's podCIDRs. An
 * address that any slice shows on a living node is never avoided, or a forged slice could divert
 * the traffic of a healthy Pod ({@code AvoidedPodsTest#aForgedSliceCannotNameAPodOfALivingNode}).
 * One that has left the slices stays avoided for a minute, because kube-proxy may still use it.
 */
public final class AvoidedPods {
  /** A mark removes a Pod from its slices before kube-proxy and conntrack have forgotten it. */
  private static final long RETAIN_MILLIS = 60_000;

  private static final int PODS_MAX = 20_000;

  private record Pool(ObjectName service, boolean ipv6) {}

  private record Entry(String node, long listedNanos) {}

  private final Map<ServiceIp, Entry> avoided = new HashMap<>();
  private final Set<ServiceIp> last = new HashSet<>();

  /**
   * Returns the node of each address to avoid. A Pod is left alone if none of its Services has
   * another, or if a slice shows its address on a living node.
   *
   * @param silent the addresses of the hosts in trouble, by node
   * @param doubted tests whether a Pod of such a host has yet to show that it serves
   */
  public Map<ServiceIp, String> select(
      List<CountedSlice> slices,
      Map<String, List<ServiceIp>> silent,
      Predicate<ServiceIp> doubted,
      long nowNanos) {
    avoided
        .entrySet()
        .removeIf(
            it ->
                !silent.containsKey(it.getValue().node)
                    || (Instants.millisBetween(it.getValue().listedNanos, nowNanos) >= RETAIN_MILLIS
                        && !doubted.test(it.getKey())));
    Map<ServiceIp, String> hosts = new HashMap<>();
    silent.forEach((node, addresses) -> addresses.forEach(it -> hosts.put(it, node)));
    Set<Pool> served = new HashSet<>();
    Map<Pool, Map<ServiceIp, Entry>> dead = new HashMap<>();
    for (CountedSlice slice : slices) {
      for (CountedSlice.Pod pod : slice.pods()) {
        var pool = new Pool(slice.endpoints().service(), pod.address().isIpv6());
        String node = pod.node() == null ? hosts.get(pod.address()) : pod.node();
        avoided.remove(pod.address());
        if (node != null && silent.containsKey(node) && doubted.test(pod.address())) {
          dead.computeIfAbsent(pool, _ -> new HashMap<>())
              .put(pod.address(), new Entry(node, nowNanos));
        } else {
          served.add(pool);
        }
      }
    }
    last.clear();
    dead.forEach((pool, pods) -> last.addAll(served.contains(pool) ? Set.of() : pods.keySet()));
    dead.keySet().retainAll(served);
    dead.values().stream()
        .flatMap(it -> it.entrySet().stream())
        .limit(PODS_MAX - avoided.size())
        .forEach(it -> avoided.put(it.getKey(), it.getValue()));
    if (!dead.isEmpty()) {
      slices.stream()
          .flatMap(it -> it.pods().stream())
          .filter(it -> it.node() != null && !silent.containsKey(it.node()))
          .forEach(it -> avoided.remove(it.address()));
    }
    Map<ServiceIp, String> nodes = new HashMap<>();
    avoided.forEach((address, entry) -> nodes.put(address, entry.node));
    return nodes;
  }

  /** Returns the Services that have a live Pod, which this node's kube-proxy never picks. */
  static List<String> confined(List<CountedSlice> slices, Set<ServiceIp> avoided, NodeZone self) {
    Map<Pool, List<CountedSlice.Pod>> pools = new HashMap<>();
    for (CountedSlice slice : slices) {
      for (CountedSlice.Pod pod : slice.pods()) {
        var pool = new Pool(slice.endpoints().service(), pod.address().isIpv6());
        pools.computeIfAbsent(pool, _ -> new ArrayList<>()).add(pod);
      }
    }
    Predicate<List<CountedSlice.Pod>> lost =
        pods -> pods.stream().allMatch(it -> avoided.contains(it.address()));
    return pools.entrySet().stream()
        .filter(it -> !lost.test(it.getValue()) && lost.test(self.choices(it.getValue())))
        .map(it -> it.getKey().service)
        .map(it -> it.namespace() + "/" + it.name())
        .distinct()
        .sorted()
        .toList();
  }

  /** Whether one of the Pod's Services has no live Pod, so that this one must keep its flows. */
  public boolean isLast(ServiceIp pod) {
    return last.contains(pod);
  }
}
