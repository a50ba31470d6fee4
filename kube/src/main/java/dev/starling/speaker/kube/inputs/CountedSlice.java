package dev.starling.speaker.kube.inputs;

import dev.starling.speaker.kube.model.BalanceFacts;
import dev.starling.speaker.kube.model.KubeEndpoints;
import dev.starling.speaker.kube.model.KubeEndpoints.Endpoint;
import dev.starling.speaker.kube.model.KubeService;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/**
 * An EndpointSlice with its ready Pods. A Pod is known by a hash of its address, because two slices
 * may list the same Pod, and the slices of all Services must fit into memory.
 */
@Internal
public final class CountedSlice {
  private static final int OBJECT_BYTES = 40;

  private final KubeEndpoints endpoints;
  private final boolean ipv6;

  /** Sorted. The upper half of each is its node's index in the endpoints, the lower its hash. */
  private final long[] pods;

  record Pod(String node, int addressHash) {}

  /** Each Pod's node must have one of the {@code endpoints}. */
  CountedSlice(KubeEndpoints endpoints, boolean ipv6, List<Pod> ready) {
    this.endpoints = endpoints;
    this.ipv6 = ipv6;
    Map<@Nullable String, Long> indexes = new HashMap<>();
    endpoints.endpoints().forEach(it -> indexes.put(it.node(), (long) indexes.size()));
    pods =
        ready.stream()
            .mapToLong(
                it ->
                    (indexes.getOrDefault(it.node, 0L) << Integer.SIZE)
                        | Integer.toUnsignedLong(it.addressHash))
            .sorted()
            .toArray();
  }

  public KubeEndpoints endpoints() {
    return endpoints;
  }

  /** Returns the memory that this takes beside the endpoints. */
  long bytes() {
    return OBJECT_BYTES + (long) Long.BYTES * pods.length;
  }

  /** Whether the weights of the Service would follow its Pods if it were balanced. */
  public static boolean needsCounts(KubeService service) {
    return service.isLocal() && service.annotations().containsKey(BalanceFacts.PORTS);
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
      counted = counts.equals(oneEach) ? counted : BalanceFacts.withPods(counted, ipv6, counts);
    }
    return counted;
  }

  private static SortedMap<String, Integer> count(List<CountedSlice> slices, boolean ipv6) {
    Set<Pod> seen = new HashSet<>();
    SortedMap<String, Integer> counts = new TreeMap<>();
    for (CountedSlice slice : slices) {
      for (long pod : slice.pods) {
        String node = slice.endpoints.endpoints().get((int) (pod >> Integer.SIZE)).node();
        if (slice.ipv6 == ipv6 && node != null && seen.add(new Pod(node, (int) pod))) {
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
        && Arrays.equals(pods, slice.pods);
  }

  @Override
  public int hashCode() {
    return 31 * endpoints.hashCode() + Arrays.hashCode(pods);
  }
}
