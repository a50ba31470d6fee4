package dev.starling.frr.commands;

import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import java.util.ArrayList;
import java.util.List;

/** The commands of one neighbor, under {@code router bgp}. */
final class NeighborCommands {
  /** The inbound map of every neighbor. */
  static final String DENY_ALL = "NOTHING";

  private NeighborCommands() {}

  /** Returns the commands whose change needs a new session. They leave the neighbor shut down. */
  static List<String> session(Neighbor neighbor, long instanceAs) {
    String start = start(neighbor.address());
    boolean unnumbered = neighbor.address() instanceof PeerAddress.Link;
    boolean ownAs = neighbor.localAs() != instanceAs;
    // FRR compares the word "internal" with the AS of the instance.
    String remoteAs =
        ownAs && neighbor.remoteAs() == RemoteAs.Dynamic.INTERNAL
            ? Long.toString(neighbor.localAs())
            : neighbor.remoteAs().text();
    List<String> commands = new ArrayList<>();
    commands.add(start + (unnumbered ? "interface " : "") + "remote-as " + remoteAs);
    // Not "bgp default shutdown", which also shuts down each connection that bgpd accepts.
    commands.add(start + "shutdown");
    if (ownAs) {
      commands.add(start + "local-as " + neighbor.localAs() + " no-prepend replace-as");
    }
    if (neighbor.port() != Neighbor.PORT) {
      commands.add(start + "port " + neighbor.port());
    }
    if (neighbor.source() != null) {
      commands.add(start + "update-source " + neighbor.source().text());
    }
    if (neighbor.multihop() && !neighbor.isInternal()) {
      commands.add(start + "ebgp-multihop 255");
    }
    if (neighbor.password() != null) {
      // Last on its line: FRR takes "|" for a filter only before a blank.
      commands.add(start + "password " + neighbor.password().reveal());
    }
    if (neighbor.gracefulRestart()) {
      commands.add(start + "graceful-restart");
    }
    if (neighbor.dualStack()
        && neighbor.address() instanceof PeerAddress.Ip address
        && address.ip().isIpv6()) {
      commands.add(start + "capability extended-nexthop");
    }
    for (boolean ipv6 : List.of(false, true)) {
      if (neighbor.carries(ipv6)) {
        commands.add(family(ipv6));
        commands.add(start + "route-map " + DENY_ALL + " in");
        commands.add(start + "route-map " + RouteClasses.outboundMap(neighbor.address()) + " out");
        commands.add(start + "activate");
        commands.add("exit-address-family");
      }
    }
    return commands;
  }

  /** Returns the commands that an established session survives. */
  static List<String> timers(Neighbor neighbor) {
    String start = start(neighbor.address());
    return List.of(
        start + "timers " + neighbor.timers().keepalive() + " " + neighbor.timers().hold(),
        start + "timers connect " + neighbor.timers().connect());
  }

  /** Whether bgpd must ask for the BFD session, since only it knows the peer's address. */
  static boolean asksForBfd(Neighbor neighbor) {
    return neighbor.bfd() != null && neighbor.address() instanceof PeerAddress.Link;
  }

  static String remove(PeerAddress address) {
    return "no neighbor "
        + address.text()
        + (address instanceof PeerAddress.Link ? " interface" : "");
  }

  static String family(boolean ipv6) {
    return ipv6 ? "address-family ipv6 unicast" : "address-family ipv4 unicast";
  }

  static String start(PeerAddress address) {
    return "neighbor " + address.text() + " ";
  }
}
