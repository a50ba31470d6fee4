package dev.starling.kube.deadnode.hosts;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.SpeakerPod;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the addresses at which the other nodes' hosts are probed, to tell a dead host from one
 * whose speaker has merely ended. A host without an address is never probed, and so never found
 * dead.
 *
 * <p>A speaker runs in its host's network, so its Pod has the host's addresses. A node without a
 * speaker is probed at its Node's internal addresses. Two are kept for each host, enough for both
 * families.
 */
public final class NodeAddresses {
  private static final int ADDRESSES_MAX = 2;

  private NodeAddresses() {}

  /** Returns the addresses of each node that has a speaker's Pod. */
  public static SortedMap<String, List<ServiceIp>> nodesOf(Snapshot snapshot) {
    SortedMap<String, List<ServiceIp>> nodes = new TreeMap<>();
    for (SpeakerPod pod : snapshot.speakers().values()) {
      String node = pod.node();
      if (node != null && !pod.isOver()) {
        List<ServiceIp> addresses =
            pod.addresses().stream()
                .flatMap(text -> Stream.ofNullable(ServiceIp.parse(text)))
                .limit(ADDRESSES_MAX)
                .toList();
        nodes.merge(node, addresses, (first, second) -> first.isEmpty() ? second : first);
      }
    }
    return nodes;
  }

  /** Returns the addresses of all nodes, also of those without a speaker. */
  public static SortedMap<String, List<ServiceIp>> hostsOf(Snapshot snapshot) {
    SortedMap<String, List<ServiceIp>> hosts = nodesOf(snapshot);
    for (KubeNode node : snapshot.nodes().values()) {
      hosts.computeIfAbsent(
          node.name(),
          _ ->
              node.addresses().stream()
                  .filter(KubeNode.Address::isInternal)
                  .flatMap(it -> Stream.ofNullable(ServiceIp.parse(it.text())))
                  .limit(ADDRESSES_MAX)
                  .toList());
    }
    return hosts;
  }
}
