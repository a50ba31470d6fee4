package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.frr.model.Neighbor;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.SpeakerPod;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.model.bgp.BgpObject;
import dev.starling.kube.model.bgp.BgpObjects;
import dev.starling.kube.plan.Self;
import dev.starling.kube.watch.readers.AdvertisementReader;
import dev.starling.kube.watch.readers.BgpObjectReader;
import dev.starling.kube.watch.readers.NodeReader;
import dev.starling.kube.watch.readers.PoolReader;
import dev.starling.kube.watch.readers.ServiceReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

/** A cluster of n1 to n3 with one pool, and the planner of one node. JSON has single quotes. */
public final class BgpCluster {
  static final String NAMESPACE = "lb";
  static final String TOR = "'myASN':65001,'peerASN':65000,'peerAddress':'192.0.2.254'";

  public final SortedMap<ObjectName, KubeService> services = new TreeMap<>();
  public final Map<String, KubeEndpoints> endpoints = new TreeMap<>();
  public final SortedMap<String, KubeNode> nodes = new TreeMap<>();
  final SortedMap<String, AddressPool> pools = new TreeMap<>();
  final SortedMap<String, dev.starling.kube.model.L2Advertisement> layer2 = new TreeMap<>();
  final SortedMap<String, List<BgpObject>> objects = new TreeMap<>();
  final SortedMap<String, String> errors = new TreeMap<>();
  ModelRules rules = ModelRules.DEFAULTS;
  ClusterSettings settings = ClusterSettings.NONE;
  private final SortedMap<String, SpeakerPod> pods = new TreeMap<>();
  private final Map<String, BgpPlanner> planners = new HashMap<>();

  public BgpCluster() {
    for (int i = 1; i <= 3; i++) {
      node("n" + i, "'labels':{'rack':'" + (i < 3 ? "a" : "b") + "'}", "");
      pods.put("p" + i, new SpeakerPod("p" + i, "n" + i, "192.0.2." + i, "Running"));
    }
    pool("main", "'labels':{'zone':'public'}", "198.51.100.0/24", "2001:db8:1::/64");
  }

  /**
   * Plans with {@code object} as one of each kind, and with its texts as the Node's annotations.
   */
  public static BgpPlan planWith(BgpObject object) {
    BgpCluster cluster = new BgpCluster();
    cluster.service("web", "", "", "198.51.100.1", "2001:db8:1::1");
    Stream.of(BgpKind.values()).forEach(it -> cluster.objects.put(it.resource(), List.of(object)));
    cluster.objects.put("secrets/lb/md5", List.of(object));
    SortedMap<String, String> texts = new TreeMap<>();
    Map<String, String> keys = new HashMap<>();
    object
        .spec()
        .forEach(
            (name, value) -> {
              if (value instanceof String text) {
                texts.put(name, text);
                keys.put(name, name);
              }
            });
    cluster.nodes.put(
        "n1",
        new KubeNode(
            "n1", new TreeMap<>(), texts, new TreeMap<>(), new TreeSet<>(), false, List.of()));
    var defaults = Map.of("address", "192.0.2.9", "as", "1", "localAs", "2");
    cluster.discover(
        new ClusterSettings.Discovery(
            null, Map.of(), keys, defaults, null, false, false, false, null));
    return cluster.plan().bgp();
  }

  public static <T> T read(ObjectReader<T> reader, String text) {
    try (JsonParser json =
        JsonStream.factory().createParser(ObjectReadContext.empty(), text.replace('\'', '"'))) {
      json.nextToken();
      return Objects.requireNonNull(Objects.requireNonNull(reader.read(json)).kept());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String metadata(String name, String more) {
    return "'metadata':{'namespace':'app','name':'"
        + name
        + "'"
        + (more.isEmpty() ? "" : "," + more)
        + "}";
  }

  public void node(String name, String metadata, String status) {
    String json = "{" + metadata(name, metadata) + ",'status':{" + status + "}}";
    nodes.put(name, read(new NodeReader(_ -> true), json));
  }

  void pool(String name, String metadata, String... ranges) {
    String json =
        "{%s,'spec':{'addresses':['%s']}}"
            .formatted(metadata(name, metadata), String.join("','", ranges));
    pools.put(name, read(new PoolReader(_ -> true), json));
  }

  public void onLayer2(String spec) {
    layer2.put(
        "l2",
        read(new AdvertisementReader(), "{" + metadata("l2", "") + ",'spec':{" + spec + "}}"));
  }

  /** Adds a Service with an endpoint on n2. */
  public void service(String name, String metadata, String spec, String... ips) {
    String json =
        "{%s,'spec':{'type':'LoadBalancer'%s},'status':{'loadBalancer':{'ingress':[{'ip':'%s'}]}}}"
            .formatted(
                metadata(name, metadata),
                spec.isEmpty() ? "" : "," + spec,
                String.join("'},{'ip':'", ips));
    services.put(new ObjectName("app", name), read(new ServiceReader(_ -> true), json));
    endpointsOn(name, "n2");
  }

  void endpointsOn(String service, String... on) {
    endpoints.put(
        service,
        new KubeEndpoints(
            new ObjectName("app", service),
            Stream.of(on).map(node -> new KubeEndpoints.Endpoint(node, true, true)).toList()));
  }

  /** Creates or edits an object. Objects are equally old, so their names give their order. */
  void put(BgpKind kind, String name, String spec) {
    delete(kind, name);
    List<BgpObject> all = new ArrayList<>(objects.getOrDefault(kind.resource(), List.of()));
    all.add(read(new BgpObjectReader(), "{" + metadata(name, "") + ",'spec':{" + spec + "}}"));
    objects.put(kind.resource(), all);
  }

  void delete(BgpKind kind, String name) {
    objects.computeIfPresent(
        kind.resource(), (_, all) -> all.stream().filter(it -> !it.name().equals(name)).toList());
  }

  /** Stores the Secret md5 as n1 reads it. */
  void secret(String type, Map<String, String> entries) {
    String data =
        entries.entrySet().stream()
            .map(
                it ->
                    "'%s':'%s'"
                        .formatted(
                            it.getKey(),
                            Base64.getEncoder()
                                .encodeToString(it.getValue().getBytes(StandardCharsets.UTF_8))))
            .collect(Collectors.joining(","));
    String json = "{%s,'type':'%s','data':{%s}}".formatted(metadata("md5", ""), type, data);
    objects.put("secrets/lb/md5", List.of(read(BgpObjectReader.ofSecrets("n1"), json)));
  }

  void discover(ClusterSettings.Discovery... entries) {
    settings = new ClusterSettings(List.of(), Map.of(), List.of(entries));
  }

  public Snapshot snapshot() {
    var metalLb = pools.isEmpty() ? null : new Snapshot.MetalLb(pools, layer2);
    return new Snapshot(services, List.copyOf(endpoints.values()), nodes, pods, metalLb);
  }

  public BgpPlanner.Result plan() {
    return plan("n1");
  }

  public BgpPlanner.Result plan(String node) {
    return plan(
        planners.computeIfAbsent(node, _ -> new BgpPlanner()),
        node,
        snapshot(),
        new BgpObjects(objects, errors));
  }

  public BgpPlanner.Result plan(
      BgpPlanner planner, String node, Snapshot snapshot, BgpObjects bgpObjects) {
    return planner.plan(snapshot, bgpObjects, setup(node), List.of());
  }

  BgpPlanner.Setup setup(String node) {
    var bgp = new BgpSettings(true, null, null, 0, false, Duration.ZERO, List.of(), List.of());
    return new BgpPlanner.Setup(
        new Self(node, 16, false),
        InetAddress.ofLiteral("192.0.2.1"),
        NAMESPACE,
        NAMESPACE,
        rules,
        bgp,
        settings,
        Set.of("elsewhere"));
  }

  List<Neighbor> neighbors() {
    return plan().bgp().peering().router().neighbors();
  }

  /** Returns the rejections of n1, each as one line. */
  List<String> rejected() {
    return plan().bgp().peering().rejected().stream()
        .map(it -> it.what() + ": " + it.reason() + ": " + it.detail())
        .toList();
  }

  RoutedService routed(String node, String service) {
    return plan(node).bgp().services().stream()
        .filter(it -> it.name().equals("app/" + service))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the word of each of the three nodes for a Service. */
  List<String> ineligible(String service) {
    return Stream.of("n1", "n2", "n3").map(node -> routed(node, service).ineligible()).toList();
  }
}
