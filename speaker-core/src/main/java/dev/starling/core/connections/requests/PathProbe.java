package dev.starling.core.connections.requests;

import dev.starling.election.ServiceIp;

/**
 * A test of the forwarding path to a peer and back. All addresses are of one family.
 *
 * @param token makes the peer's rules return the probe
 * @param own the address to which the peer forwards
 * @param source stands for a client's address
 */
public record PathProbe(Neighbour peer, long token, ServiceIp own, ServiceIp source) {

  /** How far a probe has come. */
  public enum Reach {
    /** This host could not send it. */
    UNSENT,
    /** It did not return, and the peer's host answered no ARP or NDP request either. */
    HOST_SILENT,
    /** Its copy did not leave this host. */
    BLOCKED,
    /** Its copy left this host, and none returned. */
    LOST,
    /** It returned to this host's link, but not to its rules. */
    BYPASSED,
    /** The rules of both hosts have forwarded it, after it had crossed the link. */
    PASSED;

    public boolean isFault() {
      return this == BLOCKED || this == LOST || this == BYPASSED;
    }
  }
}
