package dev.starling.sim;

import dev.starling.core.ownership.PlannedMoves;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the overlap of a drain. The draining node may answer beside its successor until the
 * successor's announcement has had time to arrive. If that frame is lost, the next one or the
 * drain's own limit ends the overlap.
 */
final class Handovers {
  /** How long a drain may take: the speaker's limit, and the way of the last message. */
  static final long DRAIN_NANOS = 1_050_000_000L;

  private record Key(SimNode node, ServiceIp ip) {}

  private final Cluster cluster;
  private final Map<Key, Long> sinceNanos = new HashMap<>();
  private final Set<Key> missed = new HashSet<>();

  Handovers(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Another node has announced {@code ip}, and the frame is on its way to {@code to} or lost. */
  void announced(SimNode to, ServiceIp ip, boolean arrives) {
    var key = new Key(to, ip);
    if (!isDraining(to)) {
      missed.remove(key);
    } else if (!arrives) {
      missed.add(key);
    } else if (missed.remove(key)) {
      sinceNanos.remove(key);
    }
  }

  /**
   * Returns the nodes that answer for {@code ip}, without those that are excused for a hand-over.
   * To be called after each event.
   */
  List<SimNode> withoutExcused(ServiceIp ip, List<SimNode> answering) {
    if (answering.size() < 2) {
      if (!sinceNanos.isEmpty()) {
        sinceNanos.keySet().removeIf(key -> key.ip.equals(ip));
      }
      return answering;
    }
    return answering.stream().filter(node -> !isExcused(new Key(node, ip))).toList();
  }

  /** The same for the nodes that answer now. */
  List<SimNode> answering(ServiceIp ip) {
    long now = cluster.nowNanos();
    List<SimNode> answering = new ArrayList<>(2);
    for (SimNode node : cluster.nodes) {
      if (node.answers(ip, now)) {
        answering.add(node);
      }
    }
    return withoutExcused(ip, answering);
  }

  private boolean isExcused(Key key) {
    long now = cluster.nowNanos();
    long boundNanos = cluster.wires.delayMaxNanos() + PlannedMoves.BATCH_NANOS;
    return isDraining(key.node)
        && (missed.contains(key) || now - sinceNanos.computeIfAbsent(key, _ -> now) <= boundNanos);
  }

  private boolean isDraining(SimNode node) {
    return cluster.nowNanos() - node.drainUntilNanos < 0;
  }
}
