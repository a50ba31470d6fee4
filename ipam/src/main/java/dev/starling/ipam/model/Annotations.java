package dev.starling.ipam.model;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The annotations of a Service that the allocator reads or writes. */
public final class Annotations {
  public static final String PREFIX = "metallb.io/";
  public static final String OLD_PREFIX = "metallb.universe.tf/";
  public static final String POOL = "address-pool";
  public static final String IPS = "loadBalancerIPs";
  public static final String SHARING_KEY = "allow-shared-ip";
  public static final String FROM_POOL = "ip-allocated-from-pool";

  /** Written to change a Service's version, so that a write that is under way fails. */
  public static final String FENCE = "starling.dev/fence";

  /** Is {@link #SETTINGS} if the recorded pool is one of the settings, and absent otherwise. */
  public static final String POOL_SOURCE = "starling.dev/pool-source";

  public static final String SETTINGS = "settings";

  /** Repeats the IPs of the status, which a backup leaves out. */
  public static final String ASSIGNED = "starling.dev/assigned-ips";

  /** Names the {@link Origin} of a Service, and the IPs with which Starling has accepted it. */
  public static final String ORIGIN = "starling.dev/origin";

  public static final String KUBE_VIP_IPS = "kube-vip.io/loadbalancerIPs";
  public static final String KUBE_VIP_HOST = "kube-vip.io/vipHost";

  /** The addresses that kube-vip has leased by DHCP, or is to ask for. */
  public static final String KUBE_VIP_LEASE = "kube-vip.io/requestedIP";

  public static final String CILIUM_IPS = "ips";
  public static final String CILIUM_KEY = "sharing-key";
  public static final String CILIUM_NAMESPACES = "sharing-cross-namespace";
  public static final String CILIUM_DIFFERENT_PODS = "sharing-permit-different-pods";
  public static final String CILIUM_PREFIX = "lbipam.cilium.io/";
  public static final String CILIUM_OLD_PREFIX = "io.cilium/lb-ipam-";

  /**
   * The requests for IPs of PureLB and OpenELB. They renumber no Service: one that has long served
   * under another IP would lose its clients.
   */
  public static final List<String> INITIAL_IPS =
      List.of("purelb.io/addresses", "eip.openelb.kubesphere.io/v1alpha1");

  static final List<String> CILIUM_READ =
      Stream.of(CILIUM_IPS, CILIUM_KEY, CILIUM_NAMESPACES, CILIUM_DIFFERENT_PODS)
          .flatMap(name -> Stream.of(CILIUM_PREFIX + name, CILIUM_OLD_PREFIX + name))
          .toList();

  /** The names of all annotations that are read. */
  public static final Set<String> READ =
      Stream.concat(
              Stream.concat(
                  Stream.of(
                      POOL_SOURCE, ASSIGNED, ORIGIN, KUBE_VIP_IPS, KUBE_VIP_HOST, KUBE_VIP_LEASE),
                  Stream.concat(CILIUM_READ.stream(), INITIAL_IPS.stream())),
              Stream.of(POOL, IPS, SHARING_KEY, FROM_POOL)
                  .flatMap(name -> Stream.of(PREFIX + name, OLD_PREFIX + name)))
          .collect(Collectors.toUnmodifiableSet());

  private Annotations() {}

  /** Returns the value under either prefix. The current prefix wins, even with an empty value. */
  public static String value(Map<String, String> annotations, String name) {
    return annotations.getOrDefault(inForce(annotations, PREFIX, OLD_PREFIX, name), "");
  }

  /** Returns the value under either of Cilium's prefixes, by the same rule. */
  public static String cilium(Map<String, String> annotations, String name) {
    return annotations.getOrDefault(
        inForce(annotations, CILIUM_PREFIX, CILIUM_OLD_PREFIX, name), "");
  }

  /** Returns the full name of the annotation whose request for IPs counts; empty for none. */
  public static String requestingIps(Map<String, String> annotations) {
    for (String name :
        List.of(
            inForce(annotations, PREFIX, OLD_PREFIX, IPS),
            inForce(annotations, CILIUM_PREFIX, CILIUM_OLD_PREFIX, CILIUM_IPS),
            KUBE_VIP_IPS)) {
      if (!annotations.getOrDefault(name, "").isEmpty()) {
        return name;
      }
    }
    return "";
  }

  private static String inForce(
      Map<String, String> annotations, String prefix, String oldPrefix, String name) {
    return (annotations.containsKey(prefix + name) ? prefix : oldPrefix) + name;
  }
}
