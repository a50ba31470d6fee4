package dev.starling.core.connections.balance.buckets;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * How this node divides the new flows of one balanced IP, if it gets them. The core writes it
 * together with the kernel's tables, and the status, the metrics and the log show it. The tables
 * only name the nodes that serve, so this record is what tells an operator why n3 gets no flows.
 * Immutable.
 *
 * @param leftOut the members that have a weight in the settings and get no flow; at most {@link
 *     Balance#NODES_MAX}. It omits those that only the limit on the number of nodes leaves out
 * @param alone why the owner serves alone; null while the IP is balanced
 */
public record BalanceStatus(
    List<Shares> groups, SortedMap<String, LeftOut> leftOut, @Nullable Alone alone) {

  /**
   * The nodes of one {@link Balance.Group}.
   *
   * @param weights each is positive; only the owner has one if it serves alone
   */
  public record Shares(Balance.Group group, SortedMap<String, Integer> weights) {
    /** Returns the node's part of the new flows, from 0 to 1. */
    public double of(String node) {
      int sum = weights.values().stream().mapToInt(Integer::intValue).sum();
      return sum == 0 ? 0 : (double) weights.getOrDefault(node, 0) / sum;
    }
  }

  /** Why a member gets no new flow. The names are released as codes. */
  public enum LeftOut {
    /** It is drained, or its speaker stops. */
    DRAINING,
    /** It is settling, lacks a usable link, or refuses the IP. */
    NO_CANDIDATE,
    /** A health check fails, or Kubernetes demotes the node. */
    UNHEALTHY,
    /** Its kernel or its speaker cannot forward packets. */
    CANNOT_FORWARD,
    /** It is joining, or its settings lack {@code balance}. */
    NOT_OFFERED,
    /** It has no address of the IP's family on a segment of this node. */
    NO_SEGMENT,
    PATH_UNTESTED,
    PATH_FAILED,
    /** Its default route does not leave by the IP's link, as that of other nodes does. */
    NO_RETURN_ROUTE,
    /** It fails the service probes that another node passes. */
    PROBE_FAILED,
    /** It has failed repeatedly, and waits out a delay of {@code failbackDamping}. */
    DAMPED,
    /** Its clients' handshakes have failed, while those that this node serves have completed. */
    CLIENTS_FAIL
  }

  /** Why the owner serves alone. The names are released as codes. */
  public enum Alone {
    /** This host cannot forward packets; a problem names the cause. */
    CANNOT_FORWARD,
    /** The kernel refuses the rules that divide the flows. */
    RULES_REFUSED,
    /** The owner is another node, which cannot forward packets or lacks the setting. */
    OWNER_UNABLE,
    /** No other node can serve; see {@link BalanceStatus#leftOut}. */
    NO_OTHER_NODE,
    /** Another program, such as IPVS, takes the flows that the rules pass on. */
    FLOWS_TAKEN
  }
}
