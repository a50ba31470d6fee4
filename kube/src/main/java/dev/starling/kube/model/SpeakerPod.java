package dev.starling.kube.model;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The used fields of a speaker's Pod. It runs in the host network, so its host IP is where the
 * other speakers reach it. {@link Peers} derives the group's members and the size of its quorum
 * from these Pods.
 *
 * @param node {@code spec.nodeName}, or null
 * @param hostIp {@code status.hostIP}, or null until the kubelet reports it
 * @param hostIps {@code status.hostIPs[*].ip}; a dual-stack node has one of each family
 * @param phase {@code status.phase}; a {@code Failed} or {@code Succeeded} Pod is not a peer
 */
public record SpeakerPod(
    String name,
    @Nullable String node,
    @Nullable String hostIp,
    List<String> hostIps,
    String phase) {
  public SpeakerPod {
    hostIps = List.copyOf(hostIps);
  }

  /** Creates a Pod without {@code status.hostIPs}. */
  public SpeakerPod(String name, @Nullable String node, @Nullable String hostIp, String phase) {
    this(name, node, hostIp, List.of(), phase);
  }

  /** Whether the Pod is scheduled and has not terminated. */
  boolean isBound() {
    return node != null && !isOver();
  }

  public boolean isOver() {
    return phase.equals("Failed") || phase.equals("Succeeded");
  }

  /** Returns {@code hostIp}, followed by the other {@code hostIps}. */
  public List<String> addresses() {
    List<String> all = new ArrayList<>();
    if (hostIp != null) {
      all.add(hostIp);
    }
    hostIps.stream().filter(ip -> !ip.equals(hostIp)).forEach(all::add);
    return all;
  }
}
