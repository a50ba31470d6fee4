package dev.starling.sim;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;

/**
 * Which nodes answer for the cluster's IPs, for the checks that run after each event. Few events
 * change that, so the lists are rebuilt only when a node answers for another set of IPs.
 */
final class Answering {
  /** An IP and the nodes that answer for it, in the cluster's order. */
  record Entry(ServiceIp ip, List<SimNode> nodes) {}

  private final Cluster cluster;
  private SimNode[] nodes = {};
  private Object[] answered = {};
  private List<Entry> entries = List.of();

  Answering(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Returns an entry for each IP. Pauses and leases are evaluated on each call. */
  @SuppressWarnings("ReferenceEquality")
  List<Entry> now() {
    if (nodes.length != cluster.nodes.size()) {
      nodes = new SimNode[cluster.nodes.size()];
      answered = new Object[nodes.length];
    }
    boolean changed = false;
    for (int i = 0; i < nodes.length; i++) {
      SimNode node = cluster.nodes.get(i);
      Object ips = answeredBy(node);
      // The speaker never changes a set that it has published, so identity is enough.
      if (node != nodes[i] || ips != answered[i]) {
        nodes[i] = node;
        answered[i] = ips;
        changed = true;
      }
    }
    if (changed) {
      entries = cluster.ips.stream().map(ip -> new Entry(ip, nodesOf(ip))).toList();
    }
    return entries;
  }

  private List<SimNode> nodesOf(ServiceIp ip) {
    return cluster.nodes.stream().filter(node -> answeredBy(node).contains(ip)).toList();
  }

  private Set<ServiceIp> answeredBy(SimNode node) {
    long now = cluster.nowNanos();
    boolean answers =
        node.isAwake(now) && (node.hasLease(now) || cluster.sabotage == Sabotage.IGNORE_LEASE);
    return answers ? node.published() : Set.of();
  }
}
