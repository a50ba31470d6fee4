package dev.starling.kube.watch.readers;

import dev.starling.election.ServiceIp;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeEndpoints.Endpoint;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.KubeService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An EndpointSlice with the addresses of its ready Pods. {@code balance} weighs each node by its
 * number of Pods, and the speakers need the addresses to keep connections away from a dead node's
 * Pods.
 *
 * <p>Every speaker holds the slices of all Services, so an object for each Pod would fill the heap
 * of a large cluster. The Pods are packed into one array instead, with 8 bytes for an IPv4 Pod.
 * They are sorted, so a slice whose endpoints only change their order stays equal. {@code
 * BalanceRulesTest} shows the counts.
 */
public final class CountedSlice {
  private static final int OBJECT_BYTES = 48;

  private final KubeEndpoints endpoints;
  private final boolean ipv6;
  private final char tcpPort;

  /** For each Pod, in order: its node's index in the endpoints, and its address. */
  private final byte[] pods;

  /** The hints of each Pod, in order. The list is empty if no Pod has any. */
  private final List<Hints> hints;

  /** A ready endpoint. The endpoints of the API server itself have no node. */
  public record Pod(@Nullable String node, ServiceIp address, Hints hints) {}

  /** Each Pod's node must have one of the {@code endpoints}. */
  CountedSlice(KubeEndpoints endpoints, boolean ipv6, int tcpPort, List<Pod> ready) {
    this.tcpPort = (char) tcpPort;
    this.endpoints = endpoints;
    this.ipv6 = ipv6;
    Map<@Nullable String, Integer> indexes = new HashMap<>();
    endpoints.endpoints().forEach(it -> indexes.put(it.node(), indexes.size()));
    var out = ByteBuffer.allocate(ready.size() * (Integer.BYTES + addressBytes()));
    List<Pod> sorted =
        ready.stream()
            .filter(it -> it.address.isIpv6() == ipv6)
            .sorted(Comparator.comparing(Pod::address))
            .toList();
    boolean hinted = sorted.stream().anyMatch(it -> !it.hints.equals(Hints.NONE));
    hints = hinted ? sorted.stream().map(Pod::hints).toList() : List.of();
    sorted.forEach(it -> out.putInt(indexes.getOrDefault(it.node, 0)).put(it.address.toBytes()));
    pods = Arrays.copyOf(out.array(), out.position());
  }

  private int addressBytes() {
    return ipv6 ? 16 : 4;
  }

  public List<Pod> pods() {
    List<Pod> all = new ArrayList<>();
    for (var in = ByteBuffer.wrap(pods); in.hasRemaining(); ) {
      String node = endpoints.endpoints().get(in.getInt()).node();
      byte[] address = new byte[addressBytes()];
      in.get(address);
      all.add(
          new Pod(
              node,
              ServiceIp.ofBytes(address),
              hints.isEmpty() ? Hints.NONE : hints.get(all.size())));
    }
    return all;
  }

  /** Whether the first ready endpoint has no node, or an address of its node. */
  public boolean isOnHosts(Map<String, KubeNode> nodes) {
    if (pods.length == 0) {
      return false;
    }
    String name = endpoints.endpoints().get(ByteBuffer.wrap(pods).getInt()).node();
    KubeNode node = name == null ? null : nodes.get(name);
    ServiceIp address =
        ServiceIp.ofBytes(Arrays.copyOfRange(pods, Integer.BYTES, Integer.BYTES + addressBytes()));
    return name == null
        || (node != null
            && node.addresses().stream().anyMatch(it -> it.text().equals(address.text())));
  }

  /** Returns the Pods' first TCP port, or 0. */
  public int tcpPort() {
    return tcpPort;
  }

  public KubeEndpoints endpoints() {
    return endpoints;
  }

  /** Returns the memory that this takes beside the endpoints. */
  long bytes(Interner<Hints> shared) {
    long own =
        hints.stream()
            .filter(it -> !shared.isShared(it) || it.bytes() > Weight.OBJECT)
            .mapToLong(it -> OBJECT_BYTES + it.bytes())
            .sum();
    return OBJECT_BYTES + own + pods.length + (long) Weight.REFERENCE * hints.size();
  }

  /** Whether the weights of the Service would follow its Pods if it were balanced. */
  public static boolean needsCounts(KubeService service) {
    return service.isLocal() && !service.traffic().ports().isEmpty();
  }

  /**
   * Returns the Service with the counts of its Pods. Most Services have one Pod on each of their
   * nodes; they stay the same instance, and take no more memory.
   */
  public static KubeService withCounts(KubeService service, List<CountedSlice> slices) {
    Map<String, Integer> oneEach = new HashMap<>();
    for (CountedSlice slice : slices) {
      for (Endpoint endpoint : slice.endpoints.endpoints()) {
        if (endpoint.node() != null && endpoint.isReady()) {
          oneEach.put(endpoint.node(), 1);
        }
      }
    }
    KubeService counted = service;
    for (boolean ipv6 :
        service.ingress().stream().map(it -> it.contains(":")).distinct().toList()) {
      SortedMap<String, Integer> counts = count(slices, ipv6);
      counted =
          counts.equals(oneEach)
              ? counted
              : counted.withPods(counted.pods().withReady(ipv6, counts));
    }
    return counted;
  }

  private static SortedMap<String, Integer> count(List<CountedSlice> slices, boolean ipv6) {
    Set<Pod> seen = new HashSet<>();
    SortedMap<String, Integer> counts = new TreeMap<>();
    for (CountedSlice slice : slices) {
      for (Pod pod : slice.pods()) {
        String node = pod.node;
        if (slice.ipv6 == ipv6
            && node != null
            && seen.add(new Pod(node, pod.address, Hints.NONE))) {
          counts.merge(node, 1, Integer::sum);
        }
      }
    }
    return counts;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CountedSlice slice
        && endpoints.equals(slice.endpoints)
        && ipv6 == slice.ipv6
        && tcpPort == slice.tcpPort
        && hints.equals(slice.hints)
        && Arrays.equals(pods, slice.pods);
  }

  @Override
  public int hashCode() {
    return 31 * endpoints.hashCode() + Arrays.hashCode(pods);
  }
}
