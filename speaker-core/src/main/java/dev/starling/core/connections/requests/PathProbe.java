package dev.starling.core.connections.requests;

import dev.starling.election.ServiceIp;

/**
 * A test of the forwarding path to a peer and back. The core's {@code PathTests} asks for it, and
 * the kernel's edge sends it.
 *
 * <p>A packet that n1 forwards to n2 has a client's IP address but n1's MAC address, and some
 * switches and firewalls drop that. A ping would pass them. So the probe looks like such a packet,
 * and goes through the rules of both hosts. All addresses are of one family.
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
