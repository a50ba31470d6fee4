package dev.starling.core.connections;

import dev.starling.core.connections.pathtest.UnablePeers;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.ring.ConnectionStatus;
import dev.starling.core.connections.ring.OtherHolders;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.connections.ring.Rings;
import dev.starling.core.step.problems.Problem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what the status says about open connections: who drains which IP, and why a move would
 * break connections.
 *
 * <p>Suppose that an operator drains n1 before a reboot. {@code starling drain} reads this status
 * to learn whether the move keeps the connections, and when the last one has closed. The inspector
 * asks after each full step, so the results are stored, and computed only after a change. This
 * node's own drains are updated at once, because {@code onRelease} waits for them. The rest can
 * wait until the announcements are out.
 */
final class ConnectionStatusWriter {
  private final RingState ring;
  private final OwnHoldings own;
  private final WakerChoice wakers;
  private final UnablePeers unable;
  private ConnectionStatus status = ConnectionStatus.NONE;
  private List<Problem> problems = List.of();

  ConnectionStatusWriter(RingState ring, OwnHoldings own, WakerChoice wakers) {
    this.ring = ring;
    this.own = own;
    this.wakers = wakers;
    unable = new UnablePeers(ring.members());
  }

  /** Copies this node's drains into the status, if they have changed. */
  void followDrains() {
    if (!ring.drains().all().equals(status.draining())) {
      status =
          new ConnectionStatus(
              Collections.unmodifiableSortedMap(new TreeMap<>(ring.drains().all())),
              status.peers(),
              status.absent(),
              coverage());
    }
  }

  /**
   * Lists the other holders and the problems, and returns when to do so again.
   *
   * @param rings null before this speaker's first rules
   * @param report this node's own; null if no IP keeps connections
   * @param keysMax how many IPs fit into that report on the wire
   */
  long update(
      ElectedState elected,
      @Nullable Rings rings,
      @Nullable HolderReport report,
      int keysMax,
      long nowNanos) {
    PeerHolders peers = ring.peers();
    var others = new OtherHolders(own.ips().values(), peers, elected::isSettled);
    status = new ConnectionStatus(status.draining(), others.draining, others.absent, coverage());
    boolean able = !own.drainable().isEmpty() && own.support().forwards();
    long nextNanos = unable.review(it -> able && elected.isSettled(it), peers.live(), nowNanos);
    problems = new ArrayList<>(unable.problems());
    problems.addAll(ConnectionProblems.ofLimits(able ? rings : null, report, keysMax));
    Supplier<Set<String>> heirs =
        () -> wakers.heirsOf(own.serving().stream().map(own.ips()::get).toList(), elected.facts());
    problems.addAll(ConnectionProblems.ofSegments(peers, own.support(), heirs, rings));
    return nextNanos;
  }

  private ConnectionStatus.@Nullable Coverage coverage() {
    return own.drainable().isEmpty()
        ? null
        : new ConnectionStatus.Coverage(own.undrained().size(), ring.drains().broken());
  }

  ConnectionStatus status() {
    return status;
  }

  List<Problem> problems() {
    return problems;
  }
}
