package dev.starling.kube.model;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a Service's EndpointSlices say about its Pods, beyond {@link KubeEndpoints}. Those keep one
 * endpoint for each node, so they cannot tell that n1 has three Pods and n2 has one, which decides
 * the nodes' shares of a balanced IP. {@code KubeSource} adds this record when it joins Services
 * and slices into a snapshot. Most Services have {@link #USUAL}, which takes no heap.
 *
 * @param onHosts whether the endpoints have the addresses of nodes, or are outside the cluster
 * @param readyIpv4 the number of ready Pods by node; null if each node with a ready endpoint has
 *     one
 * @param readyIpv6 the same for IPv6
 */
public record ServicePods(
    boolean onHosts,
    @Nullable Map<String, Integer> readyIpv4,
    @Nullable Map<String, Integer> readyIpv6) {
  /** The Pods are in the Pod network, and no node has more than one. */
  public static final ServicePods USUAL = new ServicePods(/* onHosts= */ false, null, null);

  public ServicePods {
    readyIpv4 = readyIpv4 == null ? null : Map.copyOf(readyIpv4);
    readyIpv6 = readyIpv6 == null ? null : Map.copyOf(readyIpv6);
  }

  public @Nullable Map<String, Integer> ready(boolean ipv6) {
    return ipv6 ? readyIpv6 : readyIpv4;
  }

  public ServicePods withReady(boolean ipv6, Map<String, Integer> counts) {
    return ipv6
        ? new ServicePods(onHosts, readyIpv4, counts)
        : new ServicePods(onHosts, counts, readyIpv6);
  }

  public ServicePods withEndpointsOnHosts() {
    return new ServicePods(/* onHosts= */ true, readyIpv4, readyIpv6);
  }
}
