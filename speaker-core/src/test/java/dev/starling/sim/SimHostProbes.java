package dev.starling.sim;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.step.hosts.ProbeOrder;
import dev.starling.core.step.hosts.ProbeSchedule;
import dev.starling.core.step.hosts.ProbeTarget;
import dev.starling.core.step.time.Instants;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Each speaker's thread that probes hosts, which runs the real schedule, and its sockets. Like a
 * capture thread, it stops with a paused process, but does not wait for a core on a slow host.
 */
final class SimHostProbes {
  private static final class Edge {
    final ProbeSchedule schedule = new ProbeSchedule();
    final List<Runnable> socket = new ArrayList<>();
    List<ProbeOrder> orders = List.of();

    /** Counts the wake-ups, of which only the last one that was set takes place. */
    long alarm;
  }

  /** Whether the sockets fail to open, as without a free file descriptor. */
  boolean broken;

  private final Cluster cluster;
  private final Map<SimNode, Edge> edges = new HashMap<>();
  private final SplittableRandom random = new SplittableRandom(41);

  SimHostProbes(Cluster cluster) {
    this.cluster = cluster;
  }

  void order(SimNode node, List<ProbeOrder> orders) {
    Edge edge = edges.computeIfAbsent(node, _ -> new Edge());
    edge.orders = orders;
    wakeIn(0, node, edge);
  }

  private void wakeIn(long nanos, SimNode node, Edge edge) {
    long alarm = ++edge.alarm;
    Runnable turn =
        () -> {
          if (alarm == edge.alarm) {
            turn(node, edge);
          }
        };
    cluster.timeline.in(nanos, () -> cluster.whenAwake(node, turn));
  }

  private void turn(SimNode node, Edge edge) {
    long now = cluster.nowNanos();
    edge.schedule.order(edge.orders, now);
    edge.socket.forEach(Runnable::run);
    edge.socket.clear();
    var news = edge.schedule.judge(now);
    for (ProbeSchedule.Probe probe : edge.schedule.due(now)) {
      if (!broken) {
        for (int copy = 0; copy < probe.copies(); copy++) {
          send(node, edge, probe);
        }
        edge.schedule.sent(probe, now);
      }
    }
    if (edge.schedule.deadlineNanos() != Instants.NEVER) {
      wakeIn(edge.schedule.deadlineNanos() - now, node, edge);
    }
    if (!news.isEmpty()) {
      cluster.step(node, new Event.HostsProbed(news));
    }
  }

  private void send(SimNode from, Edge edge, ProbeSchedule.Probe probe) {
    switch (probe.target()) {
      case ProbeTarget.Routed(String peer) -> {
        if (cluster.nodes.stream().anyMatch(to -> to.name.equals(peer) && pings(from, to))) {
          reply(edge, () -> edge.schedule.echoed(probe.id()));
        }
      }
      case ProbeTarget.OnLink on -> {
        MacAddress mac = answering(from, on, probe.to());
        if (mac != null) {
          reply(edge, () -> edge.schedule.replied(on.link(), on.ip(), mac));
        }
      }
    }
  }

  private boolean pings(SimNode from, SimNode to) {
    return cluster.faults.carriesIp(from.index, to.index)
        && cluster.faults.carriesIp(to.index, from.index);
  }

  /** The cards of the rings have addresses of their own, and only their probes ask for an echo. */
  private @Nullable MacAddress answering(
      SimNode from, ProbeTarget.OnLink on, @Nullable MacAddress to) {
    return on.proof() == ProbeTarget.Proof.ANY_CARD_OR_ECHO
        ? cluster.connections.macAnswering(from, on.ip())
        : cluster.network.macAnswering(from, on.ip(), to == null);
  }

  private void reply(Edge edge, Runnable read) {
    if (random.nextDouble() < Math.pow(1 - cluster.loss, 2)) {
      cluster.timeline.in(
          1 + random.nextLong(2 * cluster.delayMaxNanos), () -> edge.socket.add(read));
    }
  }
}
