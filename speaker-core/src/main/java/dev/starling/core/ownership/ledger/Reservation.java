package dev.starling.core.ownership.ledger;

import dev.starling.election.ServiceIp;
import java.util.Set;

/**
 * A node for which this speaker leaves IPs free. The claim rule {@code LastOwners} decides which
 * IPs those are.
 *
 * @param ips what a stalled node has served, or a restarting one has held
 */
public record Reservation(Reason reason, String node, Set<ServiceIp> ips) {
  /** What this speaker knows of the node. The names appear in the answers to {@code why}. */
  public enum Reason {
    /** This speaker was cut off, so any node outside the view may be alive. The node is empty. */
    RECONNECTED,
    /** It is outside the view, and has shown a sign of life. */
    ABSENT,
    /** It is outside the view, its speaker is silent, and its host answers. */
    HIDDEN,
    /** It was evicted before the end of its stall grace. */
    STALLED,
    /** Its speaker restarts, and not all members honour its grace. */
    RESTARTING,
    /** It has not settled since it joined, and may hold IPs from before a restart. */
    STARTING,
    RESETTLING,
    /** It has only just begun to settle again, and may not have declared its IPs. */
    ARRIVING;

    public boolean bindsPeers() {
      return this == RECONNECTED || this == STALLED || this == RESTARTING;
    }

    public Reservation of(String node) {
      return new Reservation(this, node, Set.of());
    }
  }

  /** Leaves out the IPs, which may be thousands, because each step calls it. */
  @Override
  public int hashCode() {
    return node.hashCode() + reason.name().hashCode();
  }
}
