package dev.starling.sim;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.Event;
import dev.starling.membership.MemberId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The API server as each node's plan source sees it. A cut is silent until a ping times out. */
final class SimApi {
  private static final long MS = 1_000_000;

  /** The nodes that do not reach the server. */
  final Set<Integer> cut = new HashSet<>();

  private final Cluster cluster;
  private final Map<MemberId, Watch> watches = new HashMap<>();
  private int version;

  private static final class Watch {
    boolean connected;
    int version = -1;
    long heardNanos = NEVER;
    long changedNanos = NEVER;
  }

  SimApi(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Starts the watch of a process. It pings 5 s after each response, and waits for 8 s. */
  void watch(SimNode node) {
    Watch watch = watchOf(node);
    long silentNanos = cluster.nowNanos() - watch.heardNanos;
    if (!cut.contains(node.index)) {
      if (!watch.connected || silentNanos >= 5_000 * MS) {
        watch.connected = true;
        ping(node);
      }
    } else if (watch.heardNanos == NEVER || silentNanos >= 13_000 * MS) {
      watch.connected = false;
      post(node, watch);
    }
    long nextNanos = (watch.connected ? 250 : 5_000) * MS;
    cluster.timeline.in(nextNanos, () -> cluster.whenAwake(node, () -> watch(node)));
  }

  /** Sends the current configuration to each node that reaches the server. */
  void publish() {
    version++;
    cluster.nodes.forEach(this::ping);
  }

  void ping(SimNode node) {
    cluster.timeline.in(
        cluster.wires.delayNanos(), () -> cluster.whenAwake(node, () -> respond(node)));
  }

  private void respond(SimNode node) {
    Watch watch = watchOf(node);
    if (watch.connected && !cut.contains(node.index)) {
      watch.heardNanos = cluster.nowNanos();
      if (watch.version != version) {
        watch.version = version;
        watch.changedNanos = cluster.nowNanos();
        cluster.step(node, cluster.configuration.change(node, node.draining));
      }
      post(node, watch);
    }
  }

  private Watch watchOf(SimNode node) {
    return watches.computeIfAbsent(node.id, _ -> new Watch());
  }

  private void post(SimNode node, Watch watch) {
    cluster.step(node, new Event.SourceSeen(watch.connected, watch.heardNanos, watch.changedNanos));
  }
}
