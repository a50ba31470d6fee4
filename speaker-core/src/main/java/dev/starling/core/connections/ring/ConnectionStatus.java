package dev.starling.core.connections.ring;

import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Who drains what: the core's account of the connections that outlive a move. {@code
 * ConnectionSummary} writes it, and the status and the metrics show it. From it {@code starling
 * drain} learns when a node's last connection has closed, so that the host can be shut down.
 * Immutable.
 *
 * @param draining the IPs that this node has lost, and whose connections it still serves
 * @param peers for each IP, the other members that drain it
 * @param absent for each IP, the hosts that may have connections although their speaker is gone
 * @param coverage null unless an IP has {@code connections.drain}
 */
public record ConnectionStatus(
    SortedMap<ServiceIp, Drain> draining,
    Map<ServiceIp, List<String>> peers,
    Map<ServiceIp, List<String>> absent,
    @Nullable Coverage coverage) {
  public static final ConnectionStatus NONE =
      new ConnectionStatus(Collections.emptySortedMap(), Map.of(), Map.of(), null);

  /**
   * What the drains do not keep.
   *
   * @param ipsWithoutDrain the served IPs that lack the setting, or fail a check that is not minor
   * @param brokenConnections those that were open when their drain ended, since the start
   */
  public record Coverage(int ipsWithoutDrain, long brokenConnections) {}

  /**
   * The drain of one IP on this node.
   *
   * @param connections null before the first count
   */
  public record Drain(
      String service, @Nullable Integer connections, long sinceNanos, long untilNanos) {}
}
