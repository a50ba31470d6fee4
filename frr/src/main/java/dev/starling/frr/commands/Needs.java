package dev.starling.frr.commands;

import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Router;
import java.util.EnumSet;
import java.util.Set;

/** Decides which daemons must run. */
public final class Needs {
  private Needs() {}

  /** Returns the fewest daemons that can hold the router's sessions. */
  public static Set<Daemon> of(Router router) {
    Set<Daemon> daemons = EnumSet.noneOf(Daemon.class);
    if (!router.staticBfd().isEmpty()) {
      daemons.add(Daemon.BFDD);
    }
    for (Neighbor neighbor : router.neighbors()) {
      daemons.add(Daemon.BGPD);
      if (neighbor.bfd() != null) {
        daemons.add(Daemon.BFDD);
      }
      if (needsZebra(neighbor)) {
        daemons.add(Daemon.ZEBRA);
      }
    }
    return daemons;
  }

  /** Only zebra knows an interface's neighbor, and an IPv6 next hop for an IPv4 session. */
  private static boolean needsZebra(Neighbor neighbor) {
    return switch (neighbor.address()) {
      case PeerAddress.Link _ -> true;
      case PeerAddress.Ip address -> neighbor.dualStack() && !address.ip().isIpv6();
    };
  }
}
