package dev.starling.frr.model;

import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/** A BFD session with a router that has static routes to this node. */
public record StaticBfdPeer(
    PeerAddress.Ip address, @Nullable ServiceIp source, boolean multihop, BfdProfile profile) {
  public StaticBfdPeer {
    if (source != null && source.isIpv6() != address.ip().isIpv6()) {
      throw new IllegalArgumentException(
          "the source "
              + source
              + " and the peer "
              + address.text()
              + " are of different address families");
    }
  }
}
