package dev.starling.frr.model;

import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides which daemons must run. */
public final class Needs {
  private Needs() {}

  /**
   * Returns the fewest daemons that can hold the router's sessions.
   *
   * @param version that of bgpd; empty while it is unknown
   */
  public static Set<Daemon> of(Router router, String version) {
    Set<Daemon> daemons = EnumSet.noneOf(Daemon.class);
    for (StaticBfdPeer peer : router.staticBfd()) {
      daemons.add(Daemon.BFDD);
      if (!peer.multihop() && echoNeedsZebra(peer.address(), peer.profile())) {
        daemons.add(Daemon.ZEBRA);
      }
    }
    for (Neighbor neighbor : router.neighbors()) {
      daemons.add(Daemon.BGPD);
      if (neighbor.bfd() != null) {
        daemons.add(Daemon.BFDD);
      }
      if (needsZebra(neighbor, version)
          || (!neighbor.multihop() && echoNeedsZebra(neighbor.address(), neighbor.bfd()))) {
        daemons.add(Daemon.ZEBRA);
      }
    }
    return daemons;
  }

  /** bfdd builds the whole frame of an IPv4 echo, and learns the interface from zebra. */
  public static boolean echoNeedsZebra(PeerAddress peer, @Nullable BfdProfile profile) {
    return profile != null
        && profile.echo()
        && peer instanceof PeerAddress.Ip address
        && !address.ip().isIpv6();
  }

  public static boolean isBefore10(String version) {
    return version.indexOf('.') == 1;
  }

  /**
   * Only zebra knows an interface's neighbor, and an IPv6 next hop for an IPv4 session. Without it,
   * an old bgpd resets a dual-stack session for each route with a link-local next hop.
   */
  public static boolean needsZebra(Neighbor neighbor, String version) {
    return switch (neighbor.address()) {
      case PeerAddress.Link _ -> true;
      case PeerAddress.Ip address ->
          neighbor.dualStack() && (!address.ip().isIpv6() || isBefore10(version));
    };
  }
}
