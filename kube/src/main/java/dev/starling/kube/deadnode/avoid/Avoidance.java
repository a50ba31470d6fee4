package dev.starling.kube.deadnode.avoid;

import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.avoid.SilentHosts.Stage;
import dev.starling.kube.deadnode.hosts.Timer;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.watch.readers.CountedSlice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides which Pods this node's flows avoid, and returns that as {@link Rules} for the kernel. Not
 * thread-safe.
 *
 * <p>n3 loses power. Kubernetes lists its Pods as ready for another 50 s, or forever without a
 * control plane. kube-proxy on n1 would go on sending them their share of the requests, however
 * fast the service IP has moved. So n1 makes kube-proxy pick other Pods. {@link SilentHosts} says
 * which hosts are silent, a {@link NodePods} for each node says which of its Pods are in doubt, and
 * {@link AvoidedPods} leaves out those that a Service cannot do without. This class gives them the
 * EndpointSlices, paces the probes of Pods, and combines their answers.
 *
 * <p>Steering new flows is cheap, so it begins early and ends late. Ending open flows needs a
 * longer silence, and never hits a Service's last Pod. Direct connections, as from an ingress
 * controller, bypass kube-proxy, and are helped by a <i>mark</i>, which sets the Pod to not ready.
 * If marks cover such Pods but no API server can take one, this node refuses those connections, so
 * that they fail at once and do not hang.
 *
 * <p>{@code AvoidanceSimTest} has the cases, such as {@code
 * aWholeOutageFailsRequestsOnlyAtItsStart}.
 */
public final class Avoidance {
  private static final ObjectName API_SERVERS = new ObjectName("default", "kubernetes");
  private static final long TROUBLE_MILLIS = 1_000;
  private static final long REST_MILLIS = 3_000;

  /** At rest, the pause between two readings of the slices grows by this for each endpoint. */
  private static final long POD_MILLIS = 2;

  /** kube-proxy uses a new Pod at once, so the slices are read often while a node arrives. */
  private static final long ARRIVAL_MILLIS = 100;

  private static final long ARRIVAL_PODS_PER_MILLI = 5;

  private static final long PROBE_MILLIS = 250;
  private static final long GAP_MILLIS = 20;

  /**
   * What this node knows of the others.
   *
   * @param hosts the addresses of each other node
   * @param speakers the nodes with a speaker's Pod
   * @param members the process of each speaker in the view, by node
   * @param hasApi whether the watches of the API server are open
   * @param refuses whether marks would cover the Pods that proxies connect to directly
   */
  public record Cluster(
      NodeZone self,
      Map<String, List<ServiceIp>> hosts,
      Set<String> speakers,
      Map<String, Long> members,
      Set<String> suspected,
      boolean hasApi,
      boolean refuses) {}

  /**
   * What the kernel should do.
   *
   * @param avoided the node of each Pod that gets no new flow; empty where it is not known
   * @param cleared which open flows end, for each avoided Pod that is no Service's last
   * @param refused the Pods to which direct connections fail at once, because no mark can be
   *     written
   * @param uncertain the avoided Pods that may serve, or that a Service cannot do without
   * @param confined the Services whose topology hints leave this node only avoided Pods
   */
  public record Rules(
      Map<ServiceIp, String> avoided,
      Map<ServiceIp, Stage> cleared,
      Set<ServiceIp> refused,
      Set<ServiceIp> uncertain,
      List<String> confined) {
    public static final Rules NONE = new Rules(Map.of(), Map.of(), Set.of(), Set.of(), List.of());
  }

  public final SilentHosts hosts = new SilentHosts();

  private final AvoidedPods selection = new AvoidedPods();
  private final SequencedMap<String, NodePods> nodes = new LinkedHashMap<>();

  /** The nodes in trouble whose hosts have been silent for long enough to be marked. */
  private final Set<String> dead = new HashSet<>();

  private final Timer reading = new Timer();
  private final Timer gap = new Timer();
  private final Timer inheritance = new Timer();

  /** What the previous speaker avoided, until a slice names the node of an address. */
  private final Set<ServiceIp> inherited = new HashSet<>();

  private boolean inherits;
  private boolean knowsPods;
  private Map<String, Stage> stages = Map.of();
  private Rules rules = Rules.NONE;
  private long pauseMillis = PROBE_MILLIS;
  private boolean apiSilent;

  /**
   * Goes on avoiding what this node's previous speaker did. Otherwise a restart while a node is
   * dead would send requests to its Pods again, until this speaker has found that out for itself.
   */
  public void inherit(Set<ServiceIp> pods) {
    inherited.addAll(pods);
    inherits = true;
    reading.stop();
  }

  /** Takes the state of the cluster, and returns the rules. It reads the slices only at times. */
  public Rules update(Cluster cluster, Supplier<List<CountedSlice>> slices, long nowNanos) {
    hosts.expect(cluster.hosts, cluster.speakers, nowNanos);
    hosts.observe(cluster.members::containsKey, cluster.suspected::contains);
    boolean changed = !stages.equals(hosts.stages());
    stages = hosts.stages();
    Map<String, List<ServiceIp>> addresses = hosts.addresses();
    changed |= nodes.keySet().retainAll(addresses.keySet()) || nodes.size() < addresses.size();
    for (String name : addresses.keySet()) {
      Long speaker = cluster.suspected.contains(name) ? null : cluster.members.get(name);
      changed |=
          nodes
              .computeIfAbsent(name, _ -> new NodePods(name, knowsPods))
              .observe(speaker, stages.containsKey(name), cluster.hasApi && !apiSilent, nowNanos);
    }
    // All speakers together send about 100 probes a second.
    long members = cluster.members.size();
    pauseMillis = Math.max(PROBE_MILLIS, 10 * (members + 1) * Math.max(1, nodes.size() - members));
    if (changed || !reading.isRunning(nowNanos)) {
      List<CountedSlice> all = slices.get();
      long endpoints = distributePods(all, addresses, nowNanos);
      rules = decide(cluster, all, addresses, nowNanos);
      boolean calm = rules.avoided.isEmpty() && stages.isEmpty();
      long millis = calm ? REST_MILLIS + POD_MILLIS * endpoints : TROUBLE_MILLIS;
      if (nodes.values().stream().anyMatch(NodePods::awaitsPods)) {
        millis = Math.min(millis, ARRIVAL_MILLIS + endpoints / ARRIVAL_PODS_PER_MILLI);
      }
      reading.start(nowNanos, millis);
    }
    return rules;
  }

  /** Hands each node its Pods, and returns the number of endpoints. */
  private long distributePods(
      List<CountedSlice> slices, Map<String, List<ServiceIp>> addresses, long nowNanos) {
    Map<ServiceIp, String> names = new HashMap<>();
    addresses.forEach((node, all) -> all.forEach(it -> names.put(it, node)));
    Map<String, Map<ServiceIp, Integer>> byNode = new HashMap<>();
    List<String> apiServers = new ArrayList<>();
    long endpoints = 0;
    for (CountedSlice slice : slices) {
      for (CountedSlice.Pod pod : slice.pods()) {
        String node = Objects.requireNonNullElse(pod.node(), names.getOrDefault(pod.address(), ""));
        NodePods known = nodes.get(node);
        Map<ServiceIp, Integer> pods = byNode.computeIfAbsent(node, _ -> new LinkedHashMap<>());
        if (known != null
            && (known.needs(pod.address(), pods.size()) || inherited.contains(pod.address()))) {
          pods.merge(pod.address(), slice.tcpPort(), (first, next) -> first == 0 ? next : first);
        }
        if (slice.endpoints().service().equals(API_SERVERS)) {
          apiServers.add(node);
        }
        endpoints++;
      }
    }
    nodes.forEach(
        (name, node) ->
            node.listed(
                byNode.getOrDefault(name, Map.of()),
                addresses.getOrDefault(name, List.of()),
                inherited,
                nowNanos));
    knowsPods |= endpoints > 0;
    if (inherits || slices.isEmpty() || !stages.isEmpty()) {
      inheritance.start(nowNanos, NodePods.NEWS_MILLIS);
    }
    inherits = false;
    if (!inheritance.isRunning(nowNanos)) {
      inherited.clear();
    } else if (!inherited.isEmpty()) {
      slices.forEach(it -> it.pods().forEach(pod -> inherited.remove(pod.address())));
    }
    // The watches of a server without power stay open for a long time.
    apiSilent = !apiServers.isEmpty() && stages.keySet().containsAll(apiServers);
    return endpoints;
  }

  private Rules decide(
      Cluster cluster,
      List<CountedSlice> slices,
      Map<String, List<ServiceIp>> addresses,
      long nowNanos) {
    Map<String, List<ServiceIp>> troubled = new HashMap<>(addresses);
    troubled.keySet().removeIf(name -> !podsOf(name).isInTrouble(nowNanos));
    stages.keySet().stream().filter(it -> stages.get(it) == Stage.RESET).forEach(dead::add);
    dead.removeIf(name -> !troubled.containsKey(name) || podsOf(name).answers());
    Predicate<ServiceIp> doubted =
        pod -> troubled.keySet().stream().anyMatch(it -> podsOf(it).doubts(pod));
    List<CountedSlice> relevant = troubled.isEmpty() ? List.of() : slices;
    Map<ServiceIp, String> avoided = selection.select(relevant, troubled, doubted, nowNanos);
    Set<ServiceIp> down = new HashSet<>();
    Map<ServiceIp, Stage> cleared = new HashMap<>();
    Set<ServiceIp> refused = new HashSet<>();
    // A refusal outlasts its cause, because an API server that boots has stale Pods at first.
    boolean refuses = cluster.refuses && (!cluster.hasApi || apiSilent);
    avoided.forEach(
        (pod, node) -> {
          if (!selection.isLast(pod) && !podsOf(node).answers()) {
            cleared.put(
                pod, stages.getOrDefault(node, dead.contains(node) ? Stage.REDRAW : Stage.AVOID));
            if (podsOf(node).isStillDown(nowNanos)) {
              down.add(pod);
            }
            // A host's own address also serves its kubelet, its API server and SSH.
            if ((refuses || rules.refused.contains(pod))
                && dead.contains(node)
                && down.contains(pod)
                && podsOf(node).isListed(pod, nowNanos)
                && !addresses.getOrDefault(node, List.of()).contains(pod)) {
              refused.add(pod);
            }
          }
        });
    inherited.forEach(pod -> avoided.putIfAbsent(pod, ""));
    Set<ServiceIp> uncertain = new HashSet<>(avoided.keySet());
    uncertain.removeAll(down);
    List<String> confined = AvoidedPods.confined(relevant, avoided.keySet(), cluster.self);
    return new Rules(avoided, cleared, refused, uncertain, confined);
  }

  private NodePods podsOf(String node) {
    return Objects.requireNonNull(nodes.get(node));
  }

  /**
   * Starts the probe of a Pod that is due, if any. The caller sends it, and calls {@link #probed}.
   */
  public Optional<PodProbe> startProbe(long nowNanos) {
    Optional<String> due =
        nodes.keySet().stream()
            .filter(it -> !gap.isRunning(nowNanos) && podsOf(it).restMillis(nowNanos) == 0)
            .findFirst();
    return due.map(
        name -> {
          gap.start(nowNanos, GAP_MILLIS);
          nodes.putLast(name, podsOf(name));
          return podsOf(name).startProbe(pauseMillis, nowNanos);
        });
  }

  public void probed(PodProbe probe, boolean accepted) {
    NodePods node = nodes.get(probe.node());
    boolean ofHost = hosts.addresses().getOrDefault(probe.node(), List.of()).contains(probe.pod());
    if (node != null && node.probed(probe, accepted, ofHost)) {
      reading.stop();
    }
  }

  /** Returns how soon {@link #update} or a probe is due. */
  public long restMillis(long nowNanos) {
    long probe =
        nodes.values().stream()
            .mapToLong(it -> it.restMillis(nowNanos))
            .min()
            .orElse(Long.MAX_VALUE);
    return Math.min(
        hosts.restMillis(nowNanos),
        1
            + Math.min(
                reading.remainingMillis(nowNanos), Math.max(probe, gap.remainingMillis(nowNanos))));
  }
}
