package dev.starling.core.connections.requests;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a speaker leaves to the next one on its host, for when no peer lives through the restart.
 * {@code MemoryRequests} writes it, and the daemon stores it in a file.
 *
 * <p>Suppose that an IP has moved from n1 to n2, and n1 still has open connections. The nodes then
 * form a <i>ring</i>, along which each passes on the packets of connections that it does not know.
 * Now both speakers restart at once. Only this record then tells n2's new speaker to pass packets
 * on to n1, and not to reset them. The times are of the host's monotonic clock, so they mean
 * nothing after a reboot. See {@code RingSimTest.speakersMayStopCrashAndRestartInAnyOrder}.
 *
 * @param holders this node, and the peers that have or may get connections
 * @param drainsSinceNanos when each drain of this node began
 */
public record RingMemory(List<Holder> holders, Map<ServiceIp, Long> drainsSinceNanos) {
  public static final RingMemory NONE = new RingMemory(List.of(), Map.of());

  /**
   * One node.
   *
   * @param report its last {@link HolderReport}, as on the wire
   * @param leftNanos when its speaker left; null if it was still running
   */
  public record Holder(String node, List<Byte> report, @Nullable Long leftNanos) {}

  /** Returns what outlasts a reboot of the node {@code self}: the peers, without any time. */
  public RingMemory afterReboot(String self) {
    return new RingMemory(
        holders.stream()
            .filter(it -> !it.node.equals(self))
            .map(it -> new Holder(it.node, it.report, null))
            .toList(),
        Map.of());
  }
}
