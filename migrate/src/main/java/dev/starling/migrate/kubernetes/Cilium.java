package dev.starling.migrate.kubernetes;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.syntax.AddressRange;
import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.kube.client.json.JsonTree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/** Converts Cilium's pools and L2 announcement policies. */
final class Cilium {
  private static final String L2_CLASS = "io.cilium/l2-announcer";
  private static final String BGP_CLASS = "io.cilium/bgp-control-plane";
  private static final String NAMESPACE_LABEL = "io.kubernetes.service.namespace";
  private static final String NAME_LABEL = "io.kubernetes.service.name";

  private final Draft draft;
  private final String namespace;
  private final JsonTree config;
  private final List<Policy> policies = new ArrayList<>();

  /** Announces the selected Services; on layer 2 from {@code nodes}. */
  record Policy(Predicate<JsonTree> selects, Announcement announcement, Set<String> nodes) {}

  private Cilium(Draft draft, String namespace) {
    this.draft = draft;
    this.namespace = namespace;
    config = draft.cluster.reader().configMap(namespace, "cilium-config").at("data");
  }

  /** A Cilium without pools is only the cluster's network, unless it announces another's IPs. */
  static void convert(Draft draft) {
    List<JsonTree> pools = list(draft, "ciliumloadbalancerippools");
    List<Workload> agents =
        draft.cluster.find(it -> it.container().text("name").equals("cilium-agent"));
    if (!pools.isEmpty() || !agents.isEmpty()) {
      new Cilium(draft, agents.isEmpty() ? "kube-system" : agents.getFirst().owner().namespace())
          .convertAll(pools);
    }
  }

  static List<JsonTree> list(Draft draft, String resource) {
    return draft.cluster.reader().list(resource + ".cilium.io", "");
  }

  private void convertAll(List<JsonTree> pools) {
    if (!config.exists() || config.isTrue("enable-l2-announcements")) {
      list(draft, "ciliuml2announcementpolicies").forEach(this::layer2);
    }
    if (!config.exists() || config.isTrue("enable-bgp-control-plane")) {
      policies.addAll(new CiliumBgp(draft, config.text("bgp-secrets-namespace")).convert());
    }
    if (pools.isEmpty() && policies.isEmpty()) {
      return;
    }
    draft.set(true, "ignoreExcludeLabel");
    pools.stream()
        .sorted(Comparator.comparing(pool -> pool.text("metadata", "creationTimestamp")))
        .forEach(this::pool);
    boolean classless = config.text("default-lb-service-ipam").matches("|lbipam");
    if (classless) {
      draft.classes.add("");
    } else {
      policies.forEach(it -> draft.classes.add(classOf(it)));
    }
    for (JsonTree service : draft.cluster.services()) {
      String own = Inventory.classOf(service);
      if (own.isEmpty()
          ? draft.classes.contains("")
          : own.equals(L2_CLASS) || own.equals(BGP_CLASS)) {
        serve(service);
      } else if (policies.stream().anyMatch(it -> applies(it, service))) {
        draft.risk(service, "Cilium announces it, but another allocator assigns its IP");
      }
    }
  }

  private static String classOf(Policy policy) {
    return policy.announcement().layer2() ? L2_CLASS : BGP_CLASS;
  }

  private static boolean applies(Policy policy, JsonTree service) {
    return List.of("", classOf(policy)).contains(Inventory.classOf(service))
        && policy.selects().test(service);
  }

  private void serve(JsonTree service) {
    List<ServiceIp> ips = Inventory.ipsOf(service);
    draft.serve(new Draft.Served(service, ips, Announcement.NONE, Set.of()));
    Map<Set<String>, Announcement> byPeer = new HashMap<>();
    for (Policy policy : policies) {
      if (applies(policy, service)) {
        Announcement how = policy.announcement();
        draft.serve(new Draft.Served(service, ips, how, policy.nodes()));
        if (how.layer2()) {
          draft.leaveLease(
              namespace, "cilium-l2announce-" + service.namespace() + "-" + service.name());
        } else {
          byPeer.merge(how.peers(), how, Announcement::and);
        }
      }
    }
    if (byPeer.values().stream().map(Announcement::route).distinct().count() > 1) {
      draft.risk(
          service,
          "its route's attributes differ by peer, and the values send all of them to each; use"
              + " BGPAdvertisements");
    }
  }

  /** A selector also sees a Service's namespace and name as labels. A missing one selects all. */
  static Predicate<JsonTree> selecting(JsonTree selector) {
    LabelSelector parsed = Trees.selector(selector);
    return service -> {
      SortedMap<String, String> labels = service.labels();
      labels.put(NAMESPACE_LABEL, service.namespace());
      labels.put(NAME_LABEL, service.name());
      return parsed.matches(labels);
    };
  }

  static void reportExternalIps(Draft draft, Predicate<JsonTree> selects) {
    for (JsonTree service : draft.cluster.allServices()) {
      List<String> ips = service.texts("spec", "externalIPs");
      if (!ips.isEmpty() && selects.test(service)) {
        draft.risk(service, "Cilium announces its externalIPs " + ips + ", and Starling does not");
      }
    }
  }

  private void layer2(JsonTree policy) {
    JsonTree spec = policy.at("spec");
    if (!spec.isTrue("loadBalancerIPs")) {
      return;
    }
    Predicate<JsonTree> selects = selecting(spec.at("serviceSelector"));
    if (spec.isTrue("externalIPs")) {
      reportExternalIps(draft, selects);
    }

    draft.found("Cilium", policy);
    List<String> patterns = spec.texts("interfaces");
    List<String> links = List.of();
    if (patterns.stream().allMatch(it -> it.replace("\\.", ".").matches("\\^[-.\\w]*\\w\\$"))) {
      links = patterns.stream().map(it -> it.replaceAll("[$^\\\\]", "")).toList();
    } else {
      draft.note(
          policy,
          "the patterns "
              + patterns
              + " have no counterpart; Starling answers on all interfaces unless the pool names"
              + " some");
    }
    if (!spec.at("serviceSelector").isEmpty()) {
      draft.note(
          policy, "serviceSelector has no counterpart; a new Service is announced as its pool is");
    }
    draft.speakers.add(spec.at("nodeSelector"), draft.cluster);
    policies.add(
        new Policy(
            selects,
            Announcement.onLayer2(links),
            draft.cluster.nodesMatching(spec.at("nodeSelector"))));
  }

  private void pool(JsonTree pool) {
    draft.found("Cilium", pool);
    List<JsonTree> onNamespace = new ArrayList<>();
    List<JsonTree> onService = new ArrayList<>();
    boolean manual =
        pool.isTrue("spec", "disabled")
            || pool.items("status", "conditions").stream()
                .anyMatch(
                    it ->
                        it.text("type").equals("cilium.io/PoolConflict")
                            && it.text("status").equals("True"));
    for (JsonTree expression : SpeakerNodes.expressions(pool.at("spec", "serviceSelector"))) {
      switch (expression.text("key")) {
        case NAMESPACE_LABEL ->
            onNamespace.add(expression.merge(JsonTree.of("key", "kubernetes.io/metadata.name")));
        case NAME_LABEL -> {
          manual = true;
          draft.note(
              pool, "a selector by name has no counterpart, so the pool assigns only on request");
        }
        default -> onService.add(expression);
      }
    }
    JsonTree scope =
        JsonTree.of(
            "namespaceSelectors", selectors(onNamespace), "serviceSelectors", selectors(onService));
    Predicate<JsonTree> selects = selecting(pool.at("spec", "serviceSelector"));
    draft.pools.add(
        new PoolLayout.Pool(
            pool.name(),
            ranges(pool),
            JsonTree.of("autoAssign", manual ? false : null, "serviceAllocation", scope),
            it -> selects.test(it.service()),
            policies.stream()
                .map(Policy::announcement)
                .reduce(Announcement.NONE, Announcement::and)));
  }

  private static List<JsonTree> selectors(List<JsonTree> expressions) {
    return expressions.isEmpty()
        ? List.of()
        : List.of(JsonTree.of("matchExpressions", expressions));
  }

  private List<AddressRange> ranges(JsonTree pool) {
    List<JsonTree> blocks = new ArrayList<>(pool.items("spec", "blocks"));
    blocks.addAll(pool.items("spec", "cidrs"));
    List<AddressRange> ranges = new ArrayList<>();
    for (JsonTree block : blocks) {
      boolean prefix = !block.text("cidr").isEmpty();
      String last = block.text(block.text("stop").isEmpty() ? "start" : "stop");
      String text = prefix ? block.text("cidr") : block.text("start") + "-" + last;
      if (AddressRange.parse(text) instanceof AddressRange range) {
        ranges.add(
            prefix && pool.text("spec", "allowFirstLastIPs").equals("No")
                ? AddressRanges.inner(range)
                : range);
      } else {
        draft.risk(pool, "the block '" + text + "' is neither a prefix nor a range");
      }
    }
    return ranges;
  }
}
