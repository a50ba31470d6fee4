package dev.starling.core.absence.restart;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.Set;
import java.util.SortedMap;

/**
 * A running restart grace, as the status shows it: a node's speaker is gone for a restart, and its
 * peers answer for its IPs. {@link RestartGrace#graces} copies it from the mutable {@code InGrace},
 * so that other threads can read it. Without it an operator would see IPs whose owner is no member,
 * and no reason. Immutable.
 *
 * @param planned false if the node's speaker has crashed
 * @param proxies the node that answers for each IP in the absent node's name
 * @param answered the IPs for which this speaker answers with the absent node's MAC address
 */
public record Grace(
    String node,
    boolean planned,
    long endNanos,
    SortedMap<ServiceIp, String> proxies,
    Set<ServiceIp> answered) {

  /** Returns how long the grace lasts at most. */
  public long leftMillis(long nowNanos) {
    return Math.max(0, Instants.millisBetween(nowNanos, endNanos));
  }

  /** Why a grace has ended. */
  public enum End {
    /** The node's next speaker has settled. */
    RETURNED,
    /** The node's next speaker is draining. */
    DRAINED,
    EXPIRED,
    /** The node's kernel has stopped answering. */
    HOST_SILENT,
    /** The speaker has not crashed: a firewall rejects its peers' datagrams. */
    SPEAKER_ALIVE,
    /**
     * Merged peers, or those that a new speaker meets, lack the grace, and may have moved the IPs.
     */
    MERGED,
    /** The node's kernel answers, but the ports that it served are silent. */
    NOT_SERVING
  }
}
