package dev.starling.speaker.migrate;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.kube.model.LabelSelector;
import dev.starling.speaker.kube.termination.Scheduling;
import dev.starling.speaker.kube.writer.JsonFields;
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
    List<Tree> allServices,
    List<Tree> services,
    List<Tree> nodes,
    List<Workload> workloads) {
  private static final List<String> NOT_READY =
      List.of("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable");

  static Inventory read(ClusterReader reader) {
    List<Tree> all = reader.list("services", "");
    List<Tree> owners = new ArrayList<>(reader.list("daemonsets.apps", ""));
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
  SortedSet<String> nodesMatching(Tree selector) {
    LabelSelector parsed = selector.selector();
    return names(node -> parsed.matches(node.labels()));
  }

  /** Returns the names of the nodes on which a DaemonSet runs this Pod while they are Ready. */
  SortedSet<String> nodesRunning(Tree podSpec) {
    List<Tree> tolerations = new ArrayList<>(podSpec.items("tolerations"));
    NOT_READY.forEach(key -> tolerations.add(Tree.of("key", key, "operator", "Exists")));
    JsonFields spec = podSpec.merge(Tree.of("tolerations", tolerations)).as(JsonFields::read);
    return names(node -> Scheduling.obstacle(spec, node.as(JsonFields::read)).isEmpty());
  }

  private SortedSet<String> names(Predicate<Tree> wanted) {
    return nodes.stream()
        .filter(wanted)
        .map(Tree::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  static boolean isReady(Tree node) {
    return node.items("spec", "taints").stream()
        .noneMatch(it -> NOT_READY.contains(it.text("key")));
  }

  static String classOf(Tree service) {
    return service.text("spec", "loadBalancerClass");
  }

  static List<ServiceIp> ipsOf(Tree service) {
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
