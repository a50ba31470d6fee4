package dev.starling.kube.deadnode.hosts;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of probing one host, from {@code DeadNodeProber} to the rules that judge whether the
 * host is dead.
 *
 * <p>No answer is not enough for that. A host on another subnet gets no ARP request, and a firewall
 * may drop TCP. So the rules remember which way the living host has answered, and count a silence
 * only if that way is in {@code tried}.
 *
 * @param tried the methods whose every attempt was sent
 * @param answered the method that got an answer; null after silence
 */
public record HostProbeResult(Set<Way> tried, @Nullable Way answered) {
  /** A way to get an answer from a host's kernel. */
  public enum Way {
    /** ARP or a neighbour solicitation. */
    NEIGHBOUR,
    /** A TCP connection to the kubelet's port, accepted or refused. */
    TCP
  }
}
