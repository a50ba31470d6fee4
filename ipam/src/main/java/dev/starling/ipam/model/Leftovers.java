package dev.starling.ipam.model;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What other load balancers leave on a Service, besides labels and annotations.
 *
 * @param conditions those of {@link #CONDITIONS} that the status has
 * @param finalizers all of them if the Service is being deleted, otherwise none
 */
public record Leftovers(List<String> conditions, List<String> finalizers) {
  public static final Leftovers NONE = new Leftovers(List.of(), List.of());

  /** The condition of Cilium's LB IPAM, and its former name. */
  public static final Set<String> CONDITIONS =
      Set.of("cilium.io/IPAMRequestSatisfied", "io.cilium/lb-ipam-request-satisfied");

  /** The annotations in which kube-vip keeps its own state. */
  public static final Set<String> ANNOTATIONS =
      Set.of(
          Annotations.KUBE_VIP_HOST,
          "kube-vip.io/active-endpoint",
          "kube-vip.io/active-endpoint-ipv6",
          "kube-vip.io/egress-nftables-table");

  /** Every cloud provider sets this finalizer, and so does kube-vip's. */
  public static final String FINALIZER = "service.kubernetes.io/load-balancer-cleanup";

  /** The finalizer that ServiceLB set before it became a part of k3s's cloud provider. */
  public static final String K3S_FINALIZER = "svccontroller.k3s.cattle.io/daemonset";

  /** Returns whether kube-vip's cloud provider has labelled a Service. */
  public static boolean hasLabel(Map<String, String> labels) {
    return "kube-vip".equals(labels.get("implementation"));
  }
}
