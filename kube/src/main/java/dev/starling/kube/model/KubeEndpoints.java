package dev.starling.kube.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is kept of an EndpointSlice: on which nodes its Service has Pods, and whether they can
 * serve. A Service may have several slices. The Pods' addresses and names are left out, so that
 * replacing a Pod by another on the same node changes nothing here. {@link Endpoints} indexes them
 * for the planners.
 *
 * <p>Under {@code externalTrafficPolicy: Local}, only a node with such a Pod may announce the IP.
 * Without this record, the IP would stay on n1 after its last Pod has gone, and n1 would drop the
 * clients' packets.
 *
 * @param service the Service, by the slice's namespace and its label {@code
 *     kubernetes.io/service-name}
 */
public record KubeEndpoints(ObjectName service, List<Endpoint> endpoints) {
  public KubeEndpoints {
    endpoints = List.copyOf(endpoints);
  }

  /**
   * One endpoint.
   *
   * @param node its {@code nodeName}, or null
   * @param ready the condition {@code ready}; null means true
   * @param serving the condition {@code serving}, which can stay true while the Pod terminates
   */
  public record Endpoint(
      @Nullable String node, @Nullable Boolean ready, @Nullable Boolean serving) {
    /** Whether the endpoint is ready or serving, which is MetalLB's rule. */
    public boolean isServable() {
      return isReady() || (serving != null && serving);
    }

    public boolean isReady() {
      return ready == null || ready;
    }
  }
}
