package dev.starling.kube.model;

import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/**
 * A node that has a speaker's Pod, with the addresses at which the other speakers contact it. On
 * Kubernetes these take the place of a settings file's peers.
 *
 * <p>It counts for the quorum even while the node's addresses are unknown, and so null. Otherwise a
 * speaker that knew no peer's address would be a majority by itself.
 */
public record ExpectedSpeaker(String node, @Nullable ServiceIp ipv4, @Nullable ServiceIp ipv6) {
  /** Its node's address of a family, or null while none is known. */
  public @Nullable ServiceIp host(boolean ofIpv6) {
    return ofIpv6 ? ipv6 : ipv4;
  }

  /** Returns a copy with {@code host} as the address of that family. */
  public ExpectedSpeaker at(ServiceIp host) {
    return host.isIpv6()
        ? new ExpectedSpeaker(node, ipv4, host)
        : new ExpectedSpeaker(node, host, ipv6);
  }
}
