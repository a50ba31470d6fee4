package dev.starling.migrate.kubernetes;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.kube.client.json.JsonTree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Converts the BGP sessions over which Cilium announces load balancer IPs. */
final class CiliumBgp {
  private static final String LOAD_BALANCER = "LoadBalancerIP";

  /** The well-known communities whose names Starling lacks. */
  private static final Map<String, String> COMMUNITIES =
      Map.of(
          "internet",
          "0:0",
          "planned-shut",
          "65535:0",
          "accept-own",
          "65535:1",
          "route-filter-translated-v4",
          "65535:2",
          "route-filter-v4",
          "65535:3",
          "route-filter-translated-v6",
          "65535:4",
          "route-filter-v6",
          "65535:5",
          "llgr-stale",
          "65535:6",
          "no-llgr",
          "65535:7",
          "no-export-subconfed",
          "65535:65283");

  private final Draft draft;
  private final String secretsNamespace;
  private final List<Cilium.Policy> policies = new ArrayList<>();
  private final List<Session> sessions = new ArrayList<>();
  private final List<JsonTree> overrides;

  /** A peer of an instance, with the spec of its CiliumBGPPeerConfig and its advertisements. */
  private record Session(
      JsonTree owner, JsonTree instance, JsonTree peer, JsonTree config, List<JsonTree> routes) {}

  CiliumBgp(Draft draft, String secretsNamespace) {
    this.draft = draft;
    this.secretsNamespace = secretsNamespace.isEmpty() ? "kube-system" : secretsNamespace;
    overrides = Cilium.list(draft, "ciliumbgpnodeconfigoverrides");
  }

  List<Cilium.Policy> convert() {
    List<JsonTree> configs = Cilium.list(draft, "ciliumbgppeerconfigs");
    List<JsonTree> advertisements = Cilium.list(draft, "ciliumbgpadvertisements");
    for (JsonTree cluster : Cilium.list(draft, "ciliumbgpclusterconfigs")) {
      for (JsonTree instance : cluster.items("spec", "bgpInstances")) {
        for (JsonTree peer : instance.items("peers")) {
          JsonTree config =
              named(configs, peer.text("peerConfigRef", "name"), "metadata", "name").at("spec");
          sessions.add(
              new Session(cluster, instance, peer, config, routes(config, advertisements)));
        }
      }
    }
    for (JsonTree policy : Cilium.list(draft, "ciliumbgppeeringpolicies")) {
      policy.items("spec", "virtualRouters").forEach(router -> virtualRouter(policy, router));
    }
    Set<String> replaced = new HashSet<>();
    for (Session session : sessions) {
      if (session.routes.stream().anyMatch(route -> carries(route, LOAD_BALANCER))) {
        replaced.add(session.owner.title());
        session(session);
      }
    }
    // The user deletes such an object with all its sessions.
    sessions.stream()
        .filter(it -> replaced.contains(it.owner.title()))
        .forEach(this::reportOtherRoutes);
    return policies;
  }

  private static JsonTree named(List<JsonTree> all, String name, String... path) {
    return all.stream().filter(it -> it.text(path).equals(name)).findFirst().orElse(JsonTree.NONE);
  }

  /** Restates the older API in the terms of the newer. */
  private void virtualRouter(JsonTree policy, JsonTree router) {
    List<JsonTree> routes = new ArrayList<>();
    List<String> kinds = router.texts("serviceAdvertisements");
    routes.add(
        new JsonTree(
            Map.of(
                "advertisementType",
                "Service",
                "selector",
                router.at("serviceSelector"),
                "service",
                JsonTree.of("addresses", kinds.isEmpty() ? List.of(LOAD_BALANCER) : kinds))));
    if (router.isTrue("exportPodCIDR") || router.at("podIPPoolSelector").exists()) {
      routes.add(JsonTree.of("advertisementType", "PodCIDR"));
    }
    for (JsonTree peer : router.items("neighbors")) {
      if (peer.items("advertisedPathAttributes").stream()
          .anyMatch(it -> it.text("selectorType").equals("CiliumLoadBalancerIPPool"))) {
        draft.risk(
            policy,
            "advertisedPathAttributes are not converted; set bgp.communities and bgp.localPref of"
                + " the pools");
      }
      JsonTree config =
          peer.merge(
              JsonTree.of(
                  "timers", peer, "transport", peer, "ebgpMultihop", peer.at("eBGPMultihopTTL")));
      sessions.add(new Session(policy, router, peer, config, routes));
    }
  }

  private static boolean carries(JsonTree route, String kind) {
    return route.at("selector").exists() && route.texts("service", "addresses").contains(kind);
  }

  private static List<JsonTree> routes(JsonTree config, List<JsonTree> advertisements) {
    List<LabelSelector> selectors =
        config.items("families").stream()
            .map(family -> family.at("advertisements"))
            .filter(JsonTree::exists)
            .map(Trees::selector)
            .toList();
    return advertisements.stream()
        .filter(it -> selectors.stream().anyMatch(selector -> selector.matches(it.labels())))
        .flatMap(it -> it.items("spec", "advertisements").stream())
        .toList();
  }

  private void reportOtherRoutes(Session session) {
    for (JsonTree route : session.routes) {
      String type = carries(route, "ClusterIP") ? "ClusterIP" : route.text("advertisementType");
      if (!type.equals("Service")) {
        draft.risk(
            session.owner,
            "it also announces "
                + type
                + " routes, which Starling does not, and a router takes one session from a node");
      }
      if (carries(route, "ExternalIP")) {
        Cilium.reportExternalIps(draft, Cilium.selecting(route.at("selector")));
      }
    }
  }

  private void session(Session session) {
    draft.found("Cilium", session.owner);
    ServiceIp address = ServiceIp.parse(session.peer.text("peerAddress").replaceFirst("/.*", ""));
    if (address == null) {
      draft.risk(
          session.owner,
          "the peer "
              + session.peer.text("name")
              + " has no peerAddress, and autoDiscovery has no counterpart");
      return;
    }
    for (JsonTree route : session.routes) {
      if (carries(route, LOAD_BALANCER)) {
        policies.add(
            new Cilium.Policy(
                Cilium.selecting(route.at("selector")),
                Announcement.byBgp(Set.of(address.text()), attributes(route)),
                Set.of()));
      }
    }
    if (session.instance.at("localPort").exists()) {
      draft.set(session.instance.at("localPort"), "settings", "bgp", "listenPort");
    }
    place(session, peer(session, address));
  }

  private static JsonTree attributes(JsonTree route) {
    Set<String> communities = new TreeSet<>();
    for (JsonTree kind : route.fields("attributes", "communities").values()) {
      for (String text : kind.texts()) {
        long number = text.matches("[0-9]{1,10}") ? Long.parseLong(text) : -1;
        communities.add(
            number < 0
                ? COMMUNITIES.getOrDefault(text, text)
                : (number >> 16) + ":" + (number & 0xffff));
      }
    }
    return JsonTree.of(
        "communities",
        communities,
        "localPref",
        route.at("attributes", "localPreference"),
        "aggregationLength",
        route.at("service", "aggregationLengthIPv4"),
        "aggregationLengthV6",
        route.at("service", "aggregationLengthIPv6"));
  }

  private JsonTree peer(Session session, ServiceIp address) {
    JsonTree config = session.config;
    List<String> families = config.items("families").stream().map(it -> it.text("afi")).toList();
    boolean dualStack =
        (families.isEmpty() || families.contains(address.isIpv6() ? "ipv4" : "ipv6"))
            && draft.cluster.services().stream()
                .flatMap(it -> Inventory.ipsOf(it).stream())
                .anyMatch(ip -> ip.isIpv6() != address.isIpv6());
    String hold = config.text("timers", "holdTimeSeconds");
    String secret = config.text("authSecretRef");
    return JsonTree.of(
        "name",
        address.text(),
        "address",
        address.text(),
        "as",
        session.peer.text("peerASN").matches("0?") ? "external" : session.peer.at("peerASN"),
        "localAs",
        session.instance.at("localASN"),
        "port",
        config.at("transport", "peerPort"),
        "holdTime",
        (hold.isEmpty() ? "90" : hold) + "s",
        "multihop",
        config.text("ebgpMultihop").matches("1?") ? null : true,
        "gracefulRestart",
        config.isTrue("gracefulRestart", "enabled") ? true : null,
        "dualStack",
        dualStack ? true : null,
        "passwordFile",
        secret.isEmpty()
            ? null
            : draft.passwordFile(
                secret, "the entry password of Secret " + secretsNamespace + "/" + secret));
  }

  /** Lists the nodes by name if a peer's selector cannot express them, or if they differ. */
  private void place(Session session, JsonTree peer) {
    JsonTree selector = session.owner.at("spec", "nodeSelector");
    draft.speakers.add(selector, draft.cluster);
    Map<JsonTree, List<String>> variants = new LinkedHashMap<>();
    for (String node : draft.cluster.nodesMatching(selector)) {
      JsonTree own =
          named(
              named(overrides, node, "metadata", "name").items("spec", "bgpInstances"),
              session.instance.text("name"),
              "name");
      JsonTree fields =
          JsonTree.of(
              "routerId",
              own.at("routerID"),
              "localAs",
              own.at("localASN"),
              "source",
              named(own.items("peers"), session.peer.text("name"), "name").at("localAddress"));
      variants.computeIfAbsent(fields, _ -> new ArrayList<>()).add(node);
    }
    List<String> terms = SpeakerNodes.expressions(selector).stream().map(CiliumBgp::term).toList();
    if (!terms.contains("") && variants.keySet().stream().allMatch(JsonTree::isEmpty)) {
      draft.peers.add(peer.merge(JsonTree.of("nodeSelector", terms)));
    } else {
      variants.forEach(
          (fields, nodes) ->
              draft.peers.add(peer.merge(fields).merge(JsonTree.of("nodes", nodes))));
      draft.note(session.owner, "the values list its nodes by name, so add each new node there");
    }
  }

  /** Returns a term of a peer's {@code nodeSelector}; empty if there is none. */
  private static String term(JsonTree expression) {
    String key = expression.text("key");
    List<String> values = expression.texts("values");
    return switch (expression.text("operator")) {
      case "Exists" -> key;
      case "DoesNotExist" -> "!" + key;
      case "In" -> values.size() == 1 ? key + "=" + values.getFirst() : "";
      default -> values.size() == 1 ? key + "!=" + values.getFirst() : "";
    };
  }
}
