package dev.starling.core.connections.ring;

import dev.starling.core.Effect;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.connections.requests.RingMemory;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Has the edge store the {@link RingMemory}, from which this host's next speaker learns who holds
 * connections.
 *
 * <p>Suppose that n1 drains an IP of n2, and both speakers restart at once. No running speaker then
 * knows of n1's connections, and n2's new speaker would reset them. With the stored memory it
 * passes their packets on as before, and n1's drain keeps its deadline. Each change is stored,
 * because a crash gives no warning. A speaker that has not taken over from its predecessor stores
 * nothing, since it would overwrite better knowledge. See {@code
 * RingSimTest.speakersMayStopCrashAndRestartInAnyOrder} and {@code
 * aDrainKeepsItsTimeThroughARestart}.
 */
public final class MemoryRequests {
  private final String node;
  private final PeerHolders peers;
  private final LocalDrains drains;
  private @Nullable RingMemory stored;

  public MemoryRequests(String node, PeerHolders peers, LocalDrains drains) {
    this.node = node;
    this.peers = peers;
    this.drains = drains;
  }

  /**
   * Returns the request that is due, if any, and counts it as sent.
   *
   * @param own null if no IP keeps connections
   */
  public List<Effect> takeChange(@Nullable HolderReport own) {
    return take(own, null);
  }

  /** Like {@link #takeChange}, for a speaker that ends. The memory then says when it has left. */
  public List<Effect> takeLast(@Nullable HolderReport own, long nowNanos) {
    return take(own, nowNanos);
  }

  private List<Effect> take(@Nullable HolderReport own, @Nullable Long leftNanos) {
    if (own != null && !own.ready()) {
      return List.of();
    }
    RingMemory next = RingMemory.NONE;
    if (own != null && own.forwards()) {
      Map<ServiceIp, Long> since = new HashMap<>();
      drains.all().forEach((ip, drain) -> since.put(ip, drain.sinceNanos()));
      var self = new RingMemory.Holder(node, own.encodeAlone(), leftNanos);
      next = new RingMemory(Stream.concat(Stream.of(self), peers.toRemember()).toList(), since);
    }
    if (next.equals(stored)) {
      return List.of();
    }
    stored = next;
    return List.of(new Effect.AskKernel(new KernelRequest.Remember(next)));
  }
}
