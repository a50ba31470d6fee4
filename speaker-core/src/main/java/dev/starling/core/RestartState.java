package dev.starling.core;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * What a speaker leaves to the next one on its node. If all speakers restart together, no peer is
 * left that knows the owners. The times are of the host's monotonic clock. The state is stored only
 * when the speaker ends, so that no failover waits for a disk. A reboot voids it, because two hosts
 * could remember being the primary.
 *
 * @param endNanos when this node's grace ends
 * @param hashKeys for each IP of a {@code together} service, the IP that stands for it in the hash
 */
public record RestartState(
    long endNanos, List<ServiceIp> owned, Map<ServiceIp, ServiceIp> hashKeys, List<Peer> peers) {
  /**
   * A peer that is restarting, or may begin to before the next speaker meets it.
   *
   * @param addresses its address on the segment of each local link
   * @param routes the IPs whose routes outlast its restart, with the weight of its failing checks
   */
  public record Peer(
      String node,
      long endNanos,
      Set<MacAddress> macs,
      SortedMap<String, ServiceIp> addresses,
      List<ServiceIp> owned,
      Map<ServiceIp, Integer> routes) {}

  /** Whether the grace is over, so that the IPs may have moved. */
  public boolean isExpired(long nowNanos) {
    return Instants.hasCome(endNanos, nowNanos);
  }
}
