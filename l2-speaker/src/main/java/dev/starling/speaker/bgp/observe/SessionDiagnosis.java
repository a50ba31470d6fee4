package dev.starling.speaker.bgp.observe;

import dev.starling.frr.model.Neighbor;
import dev.starling.frr.state.FrrState;
import java.util.Locale;

/**
 * What FRR's state and last error say about a session that is down.
 *
 * @param cause a clause
 * @param remedy a sentence
 */
record SessionDiagnosis(String cause, String remedy) {
  /** Explains a session whose connection attempts do not hang. */
  static SessionDiagnosis of(Neighbor peer, FrrState.SessionState session) {
    String error = session.lastError().toLowerCase(Locale.ROOT);
    if (error.contains("bad peer as")) {
      return wrongAs(peer, error);
    }
    if (error.contains("bgp identifier")) {
      return new SessionDiagnosis(
          "the router ID is refused", "Give this node a routerId that no other router has.");
    }
    if (error.contains("unacceptable hold time")) {
      return new SessionDiagnosis(
          "the hold time of " + peer.timers().hold() + " s is refused",
          "Raise holdTime to the router's minimum.");
    }
    if (error.contains("maximum number of prefixes")) {
      return new SessionDiagnosis(
          "this node has exceeded the router's prefix limit",
          "Raise the limit on the router, or aggregate the routes.");
    }
    if (error.contains("capability") || error.contains("afi/safi")) {
      return new SessionDiagnosis(
          "the two sides have no address family in common",
          "Enable the family of the session's address for this neighbor on the router.");
    }
    if (error.contains("ipv6 lla")) {
      return new SessionDiagnosis(
          "no router advertisement has arrived on that interface",
          "Check the cable, and enable IPv6 router advertisements on the router's port.");
    }
    if (error.contains("nht") || error.contains("no path")) {
      return new SessionDiagnosis(
          "this node has no direct route to that address",
          "Correct the address, or set multihop for a router on another subnet.");
    }
    return refused(peer, session.lastError());
  }

  /** Explains a session whose connection attempts get no answer, whatever its last error. */
  static SessionDiagnosis unanswered(Neighbor peer) {
    return new SessionDiagnosis(
        "TCP port " + peer.port() + " does not answer",
        "Check that the router is up, that no firewall drops the port, and that "
            + (peer.password() == null
                ? "the router expects no password."
                : "both sides have the same password."));
  }

  private static SessionDiagnosis wrongAs(Neighbor peer, String error) {
    return error.contains("received")
        ? new SessionDiagnosis(
            "the router does not accept this node's AS " + peer.localAs(),
            "Correct localAs, or the neighbor's AS on the router.")
        : new SessionDiagnosis(
            "the router's AS is not " + peer.remoteAs().text(),
            "Set the peer's AS to that of the router.");
  }

  private static SessionDiagnosis refused(Neighbor peer, String error) {
    boolean informative = !error.isEmpty() && !error.contains("Waiting for");
    return new SessionDiagnosis(
        "the connection to port "
            + peer.port()
            + " is refused, or has no route"
            + (informative ? " (last error: " + error + ")" : ""),
        "Check the route to the router (one on another subnet needs multihop), that BGP runs"
            + " there, and that it has an enabled neighbor with "
            + (peer.source() == null
                ? "this node's address."
                : "the address " + peer.source() + "."));
  }
}
