package dev.starling.speaker.announce.link;

import dev.starling.membership.Membership;
import java.net.InetAddress;
import java.util.List;

/**
 * Refreshes the kernel's neighbour entry of a peer by an ARP or NDP probe from the bind address.
 * The reply renews the entry on this host, and the probe renews the peer's entry of this host.
 * Nothing is sent unless the link with the bind address has an open capture.
 */
public final class PeerSeeker implements Membership.Seeker {
  private final InetAddress bind;
  private final PortTable ports;

  public PeerSeeker(InetAddress bind, PortTable ports) {
    this.bind = bind;
    this.ports = ports;
  }

  @Override
  public void seek(InetAddress peer) {
    for (Port port : ports.all()) {
      if (port.info().addresses().contains(bind)) {
        port.seek(peer, List.of(bind));
      }
    }
  }
}
