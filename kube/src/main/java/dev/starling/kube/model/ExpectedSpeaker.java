package dev.starling.kube.model;

import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/**
 * An expected speaker: its node has a speaker Pod. It counts for the quorum even while the node's
 * addresses are unknown, and so null.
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
