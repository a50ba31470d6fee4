package dev.starling.migrate.kubernetes;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.kube.client.json.JsonTree;
import dev.starling.kube.pod.termination.Scheduling;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The objects that every origin needs.
 *
 * @param services those of type LoadBalancer
 */
record Inventory(
    ClusterReader reader,
    List<JsonTree> allServices,
    List<JsonTree> services,
    List<JsonTree> nodes,
    List<Workload> workloads) {
  private static final List<String> NOT_READY =
      List.of("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable");

  static Inventory read(ClusterReader reader) {
    List<JsonTree> all = reader.list("services", "");
    List<JsonTree> owners = new ArrayList<>(reader.list("daemonsets.apps", ""));
    owners.addAll(reader.list("deployments.apps", ""));
    reader.list("pods", "kube-system").stream()
        .filter(pod -> !pod.annotation("kubernetes.io/config.mirror").isEmpty())
        .forEach(owners::add);
    return new Inventory(
        reader,
        all,
        all.stream().filter(each -> each.text("spec", "type").equals("LoadBalancer")).toList(),
        reader.list("nodes", ""),
        owners.stream().flatMap(Workload::allOf).toList());
  }

  List<Workload> find(Predicate<Workload> wanted) {
    return workloads.stream().filter(wanted).toList();
  }

  /** Returns the names of the nodes that match a label selector; all if it is missing. */
  SortedSet<String> nodesMatching(JsonTree selector) {
    LabelSelector parsed = Trees.selector(selector);
    return names(node -> parsed.matches(node.labels()));
  }

  /** Returns the names of the nodes on which a DaemonSet runs this Pod while they are Ready. */
  SortedSet<String> nodesRunning(JsonTree podSpec) {
    List<JsonTree> tolerations = new ArrayList<>(podSpec.items("tolerations"));
    NOT_READY.forEach(key -> tolerations.add(JsonTree.of("key", key, "operator", "Exists")));
    JsonTree spec = podSpec.merge(JsonTree.of("tolerations", tolerations));
    return names(node -> Scheduling.obstacle(spec, node).isEmpty());
  }

  private SortedSet<String> names(Predicate<JsonTree> wanted) {
    return nodes.stream()
        .filter(wanted)
        .map(JsonTree::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  static boolean isReady(JsonTree node) {
    return node.items("spec", "taints").stream()
        .noneMatch(it -> NOT_READY.contains(it.text("key")));
  }

  static String classOf(JsonTree service) {
    return service.text("spec", "loadBalancerClass");
  }

  static List<ServiceIp> ipsOf(JsonTree service) {
    return ips(
        service.items("status", "loadBalancer", "ingress").stream().map(each -> each.text("ip")));
  }

  /** Leaves out names, and the unspecified address with which kube-vip requests DHCP. */
  static List<ServiceIp> ips(Stream<String> texts) {
    return texts
        .map(text -> ServiceIp.parse(text.strip()))
        .filter(Objects::nonNull)
        .filter(ip -> !ip.address().isAnyLocalAddress())
        .distinct()
        .toList();
  }
}
