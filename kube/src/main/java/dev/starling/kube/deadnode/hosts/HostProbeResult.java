package dev.starling.kube.deadnode.hosts;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of probing one host.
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
