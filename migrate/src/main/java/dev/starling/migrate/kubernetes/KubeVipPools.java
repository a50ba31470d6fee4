package dev.starling.migrate.kubernetes;

import dev.starling.ipam.syntax.AddressRange;
import dev.starling.kube.client.json.JsonTree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Converts the ConfigMap of kube-vip's cloud provider. */
record KubeVipPools(JsonTree map, Announcement usual, Draft draft) {
  private static final String GLOBAL = "global";

  void convert() {
    List<String> keys = new ArrayList<>(map.fields("data").keySet());
    keys.sort(Comparator.comparing(key -> key.endsWith("-" + GLOBAL)));
    for (String key : keys) {
      String scope = key.substring(key.indexOf('-') + 1);
      if (key.startsWith("range-") && !lookUp("cidr", scope).isEmpty()) {
        draft.note(map, key + " is left out, because the cloud provider prefers a key cidr-");
      } else if (key.startsWith("range-") || key.startsWith("cidr-")) {
        pool(key, scope);
      } else if (key.startsWith("allow-share-")) {
        draft.note(
            map, key + " has no counterpart: a new Service shares only an IP that it requests");
      } else if (!key.startsWith("interface-") && !key.equals("skip-end-ips-in-cidr")) {
        draft.note(map, key + " has no counterpart");
      }
    }
  }

  private String lookUp(String name, String scope) {
    String own = map.text("data", name + "-" + scope);
    return own.isEmpty() ? map.text("data", name + "-" + GLOBAL) : own;
  }

  private void pool(String key, String scope) {
    List<AddressRange> ranges = new ArrayList<>();
    for (String entry : KubeVip.entries(map.text("data", key))) {
      if (entry.equals("0.0.0.0/32")) {
        draft.note(map, key + " asks for DHCP, which has no counterpart");
      } else if (AddressRange.parse(entry) instanceof AddressRange range) {
        boolean skipsEnds =
            map.isTrue("data", "skip-end-ips-in-cidr")
                && entry.contains("/")
                && !range.first().isIpv6();
        ranges.add(skipsEnds ? AddressRanges.inner(range) : range);
      } else {
        draft.risk(map, key + " has '" + entry + "', which is neither a prefix nor a range");
      }
    }
    boolean global = scope.equals(GLOBAL);
    // The provider skips .0 and .255, but a Service may request them.
    draft.pools.add(
        new PoolLayout.Pool(
            scope,
            ranges,
            JsonTree.of(
                "avoidBuggyIPs",
                true,
                "serviceAllocation",
                global ? null : JsonTree.of("namespaces", List.of(scope))),
            it ->
                (global || it.service().namespace().equals(scope))
                    && it.ips().stream().noneMatch(ip -> ip.text().matches(".*\\.(0|255)")),
            KubeVip.on(lookUp("interface", scope), usual)));
  }
}
