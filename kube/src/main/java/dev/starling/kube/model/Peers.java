package dev.starling.kube.model;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.syntax.FaultReason;
import dev.starling.ipam.syntax.Limits;
import dev.starling.kube.model.ObjectFault.Kind;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Derives the expected speakers from the speakers' Pods. On Kubernetes no file lists the peers, so
 * without this class a speaker would know neither whom to contact nor how many make a majority.
 *
 * <p>A Pod counts whether it is ready or not. Suppose that n1 is cut off from n2 and n3, and
 * Kubernetes marks their Pods as not ready. If n1 stopped counting them, it would be a majority of
 * one. {@code ObjectFaultsTest.peersAreTheNodesThatHaveAPodWhateverItsAddress} shows who counts.
 */
final class Peers {
  private final ObjectFaults faults;
  private final SortedMap<String, ExpectedSpeaker> byNode = new TreeMap<>();

  private Peers(ObjectFaults faults) {
    this.faults = faults;
  }

  /**
   * Returns one peer for each node that has a speaker Pod. During a rollout a node may have two
   * Pods; if their host IPs differ, the lower one wins. The fallback is the Node's InternalIP.
   */
  static List<ExpectedSpeaker> of(
      SortedMap<String, SpeakerPod> pods, Collection<KubeNode> nodes, ObjectFaults faults) {
    Peers peers = new Peers(faults);
    faults
        .limited(List.copyOf(pods.values()), Limits.SPEAKER_PODS, Kind.POD, "")
        .forEach(peers::add);
    nodes.forEach(peers::complete);
    return List.copyOf(peers.byNode.values());
  }

  private void add(SpeakerPod pod) {
    String node = pod.node();
    if (pod.isOver() || node == null) {
      return;
    }
    if (node.isEmpty() || node.length() > Limits.NAME_LENGTH) {
      faults.add(Kind.POD, pod.name(), FaultReason.NAME, node);
      return;
    }
    ExpectedSpeaker peer = byNode.getOrDefault(node, new ExpectedSpeaker(node, null, null));
    for (String text : pod.addresses()) {
      ServiceIp host = reachable(text);
      if (host == null) {
        faults.add(Kind.POD, pod.name(), FaultReason.HOST_ADDRESS, text);
      } else {
        ServiceIp known = peer.host(host.isIpv6());
        peer = known == null || host.compareTo(known) < 0 ? peer.at(host) : peer;
      }
    }
    byNode.put(node, peer);
  }

  /** Adds, in each family that is missing, the first address of the Node. */
  private void complete(KubeNode node) {
    ExpectedSpeaker peer = byNode.get(node.name());
    if (peer == null) {
      return;
    }
    for (KubeNode.Address address : node.addresses()) {
      ServiceIp host = address.isInternal() ? reachable(address.text()) : null;
      if (host != null && peer.host(host.isIpv6()) == null) {
        peer = peer.at(host);
      }
    }
    byNode.put(node.name(), peer);
  }

  /** Parses a peer's address, or returns null. An IPv6 link-local address would need a scope. */
  private static @Nullable ServiceIp reachable(String text) {
    ServiceIp host = ServiceIp.parse(text);
    if (host == null) {
      return null;
    }
    InetAddress address = host.address();
    boolean scoped = host.isIpv6() && address.isLinkLocalAddress();
    boolean nobodys = address.isAnyLocalAddress() || address.isMulticastAddress();
    return scoped || nobodys ? null : host;
  }
}
