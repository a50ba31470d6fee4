package dev.starling.kube.model;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.ServiceVerdict.Announced;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides which Services may share an IP, and finds those that do.
 *
 * <p>Two Services with one IP are an accident unless both ask for it, and a newer Service must not
 * move or take an older one's IP. So they need the same sharing key, as in MetalLB. The keys of
 * Cilium count too, and so do the annotations of kube-vip, which shares without a key. Otherwise
 * all but the oldest Service of an IP would be withheld after a migration from those. {@code
 * SharingTest} shows each case.
 */
public final class SharedIps {
  /** The annotations with which MetalLB's controller lets Services share an IP. */
  private static final List<String> ALLOWING =
      List.of("metallb.io/allow-shared-ip", "metallb.universe.tf/allow-shared-ip");

  private static final List<String> CILIUM =
      List.of("lbipam.cilium.io/sharing-key", "io.cilium/lb-ipam-sharing-key");

  /** All annotations whose value is a sharing key. */
  public static final List<String> KEYS =
      Stream.concat(ALLOWING.stream(), CILIUM.stream()).toList();

  /** The annotations that identify a Service of kube-vip, which shares IPs without a key. */
  static final List<String> KUBE_VIP =
      List.of("kube-vip.io/loadbalancerIPs", "kube-vip.io/vipHost");

  /** The allocator's record of the previous load balancer. It outlasts {@link #KUBE_VIP}. */
  static final String ORIGIN = "starling.dev/origin";

  private SharedIps() {}

  /** Whether the Service has either of MetalLB's sharing annotations, with any value. */
  public static boolean isAllowed(KubeService service) {
    return ALLOWING.stream().anyMatch(key -> service.annotations().containsKey(key));
  }

  /** Whether two Services may have an IP in common: both name one key, or are kube-vip's. */
  public static boolean mayShare(KubeService one, KubeService other) {
    return haveKey(one, other, KEYS)
        || haveKey(one, other, CILIUM)
        || (isFromKubeVip(one) && isFromKubeVip(other));
  }

  private static boolean isFromKubeVip(KubeService service) {
    return KUBE_VIP.stream().anyMatch(name -> service.annotations().containsKey(name))
        || service.annotations().getOrDefault(ORIGIN, "").startsWith("kube-vip");
  }

  private static boolean haveKey(KubeService one, KubeService other, List<String> names) {
    String key = keyOf(one, names);
    return !key.isEmpty() && key.equals(keyOf(other, names));
  }

  private static String keyOf(KubeService service, List<String> names) {
    for (String name : names) {
      String key = service.annotations().getOrDefault(name, "");
      if (!key.isEmpty()) {
        return key;
      }
    }
    return "";
  }

  /** Returns the shared IPs of announced Services, sorted. {@code byAge} has the oldest first. */
  public static List<SharedIp> in(
      List<KubeService> byAge, SortedMap<ObjectName, ServiceVerdict> verdicts) {
    SortedMap<ServiceIp, Map<ObjectName, Decision>> byIp = new TreeMap<>();
    for (KubeService service : byAge) {
      if (verdicts.get(service.name()) instanceof Announced announced) {
        Decision decision = Decision.of(announced);
        for (ServiceIp ip : announced.ips()) {
          byIp.computeIfAbsent(ip, _ -> new LinkedHashMap<>()).put(service.name(), decision);
        }
      }
    }
    List<SharedIp> shared = new ArrayList<>();
    byIp.forEach(
        (ip, decisions) -> {
          if (decisions.size() > 1) {
            boolean oneOwner = decisions.values().stream().distinct().limit(2).count() == 1;
            shared.add(new SharedIp(ip, List.copyOf(decisions.keySet()), oneOwner));
          }
        });
    return shared;
  }

  /** Everything about a Service that its owner depends on. */
  private record Decision(ServiceIp ip, SortedMap<String, Candidate> candidates, boolean unique) {
    static Decision of(Announced announced) {
      return new Decision(announced.decidingIp(), announced.candidates(), announced.unique());
    }
  }
}
