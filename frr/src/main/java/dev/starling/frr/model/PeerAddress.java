package dev.starling.frr.model;

import dev.starling.election.ServiceIp;
import java.util.regex.Pattern;

/** Where a peer is: at an IP address, or at the other end of an interface. */
public sealed interface PeerAddress {
  /** Returns the word that FRR and the status use. */
  String text();

  /** A unicast address. */
  record Ip(ServiceIp ip) implements PeerAddress {
    public Ip {
      if (ip.address().isAnyLocalAddress() || ip.address().isMulticastAddress()) {
        throw new IllegalArgumentException(ip + " is not a unicast address");
      }
      if (ip.isIpv6() && ip.address().isLinkLocalAddress()) {
        throw new IllegalArgumentException(
            ip + " is link-local; name the peer's interface in place of its address");
      }
    }

    @Override
    public String text() {
      return ip.text();
    }
  }

  /** An interface, as for an unnumbered peer. */
  record Link(String name) implements PeerAddress {
    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_.-]{0,14}");

    public Link {
      if (!NAME.matcher(name).matches()) {
        throw new IllegalArgumentException(
            "an interface name is a letter and up to 14 letters, digits, '_', '.' or '-'");
      }
    }

    @Override
    public String text() {
      return name;
    }
  }
}
