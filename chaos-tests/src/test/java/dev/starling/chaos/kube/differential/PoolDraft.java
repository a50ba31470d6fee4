package dev.starling.chaos.kube.differential;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An IPAddressPool as its user wrote it. It shares no code with the allocator's pools. */
record PoolDraft(
    String name,
    List<Range> ipv4,
    List<Range> ipv6,
    boolean autoAssign,
    boolean avoidBuggyIps,
    @Nullable Scope scope) {
  static final String NAMESPACE = "metallb-system";
  static final String PATH = "/apis/metallb.io/v1beta1/namespaces/" + NAMESPACE + "/ipaddresspools";

  /** An entry of {@code addresses}, with its bounds. */
  record Range(String text, String first, String last) {
    static Range of(String first, String last) {
      return new Range(first + "-" + last, first, last);
    }

    boolean contains(String ip) {
      return isIpv6(ip) == isIpv6(first) && compare(first, ip) <= 0 && compare(ip, last) <= 0;
    }

    private static int compare(String one, String other) {
      return Arrays.compareUnsigned(
          InetAddress.ofLiteral(one).getAddress(), InetAddress.ofLiteral(other).getAddress());
    }
  }

  /**
   * {@code serviceAllocation}.
   *
   * @param teams one namespace selector for each
   * @param tiers one service selector for each
   */
  record Scope(int priority, List<String> namespaces, List<String> teams, List<String> tiers) {
    boolean admits(ServiceDraft service, String team) {
      boolean anyNamespace = namespaces.isEmpty() && teams.isEmpty();
      return (anyNamespace || namespaces.contains(service.namespace()) || teams.contains(team))
          && (tiers.isEmpty() || tiers.contains(service.tier()));
    }

    private Map<String, Object> json() {
      return Map.of(
          "priority",
          priority,
          "namespaces",
          namespaces,
          "namespaceSelectors",
          teams.stream().map(Scope::byLabel).toList(),
          "serviceSelectors",
          tiers.stream().map(Scope::byExpression).toList());
    }

    private static Object byLabel(String team) {
      return Map.of("matchLabels", Map.of("team", team));
    }

    private static Object byExpression(String tier) {
      var expression = Map.of("key", "tier", "operator", "In", "values", List.of(tier));
      return Map.of("matchExpressions", List.of(expression));
    }
  }

  static boolean isIpv6(String ip) {
    return ip.contains(":");
  }

  static boolean isBuggy(String ip) {
    return ip.endsWith(".0") || ip.endsWith(".255");
  }

  List<Range> ranges() {
    return Stream.concat(ipv4.stream(), ipv6.stream()).toList();
  }

  boolean lists(String ip) {
    return ranges().stream().anyMatch(range -> range.contains(ip));
  }

  boolean contains(String ip) {
    return lists(ip) && !(avoidBuggyIps && isBuggy(ip));
  }

  boolean hasFamiliesOf(ServiceDraft service) {
    return service.stack().families().stream()
        .noneMatch(family -> (family.equals("IPv4") ? ipv4 : ipv6).isEmpty());
  }

  PoolDraft withRanges(List<Range> otherIpv4, List<Range> otherIpv6) {
    return new PoolDraft(name, otherIpv4, otherIpv6, autoAssign, avoidBuggyIps, scope);
  }

  PoolDraft withFlags(boolean otherAutoAssign, boolean otherAvoidBuggyIps) {
    return new PoolDraft(name, ipv4, ipv6, otherAutoAssign, otherAvoidBuggyIps, scope);
  }

  PoolDraft withScope(@Nullable Scope other) {
    return new PoolDraft(name, ipv4, ipv6, autoAssign, avoidBuggyIps, other);
  }

  String path() {
    return PATH + "/" + name;
  }

  Map<String, Object> json() {
    Map<String, Object> spec = new TreeMap<>();
    spec.put("addresses", ranges().stream().map(Range::text).toList());
    spec.put("autoAssign", autoAssign);
    spec.put("avoidBuggyIPs", avoidBuggyIps);
    if (scope != null) {
      spec.put("serviceAllocation", scope.json());
    }
    return Map.of(
        "apiVersion",
        "metallb.io/v1beta1",
        "kind",
        "IPAddressPool",
        "metadata",
        Map.of("name", name),
        "spec",
        spec);
  }
}
