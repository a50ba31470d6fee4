package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Routing;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The guard and bgpd of each node, and one router without BFD on the client's side. The router
 * keeps the routes of a silent node for the hold time, and uses those with the lowest MED.
 */
final class SimRouter {
  static final long HOLD_MILLIS = 9_000;

  private static final long MS = 1_000_000;
  private static final long TICK_NANOS = 5 * MS;
  private static final long GUARD_NANOS = 500 * MS;
  private static final long START_NANOS = 1_100 * MS;
  private static final long QUEUE_NANOS = 50 * MS;

  /** What the router has from one node. */
  private record Paths(Set<Subnet> prefixes, long med, long heardNanos) {}

  private static final class Bgpd {
    Effect.SetRoutes request;
    Set<Subnet> prefixes = Set.of();
    long awakeNanos;
    long upNanos;
    long queueNanos;
    boolean established;
    boolean begun;

    Bgpd(Effect.SetRoutes request, long nowNanos) {
      this.request = request;
      awakeNanos = nowNanos;
      queueNanos = nowNanos;
      upNanos = nowNanos + START_NANOS;
    }
  }

  private final Cluster cluster;
  private final SplittableRandom random;
  private final Map<SimNode, Bgpd> daemons = new HashMap<>();
  private final SortedMap<Integer, Paths> table = new TreeMap<>();

  /** The nodes whose sessions the router refuses. */
  final Set<Integer> refused = new HashSet<>();

  /** Until when the router keeps the routes of a node in a graceful restart. */
  private final Map<Integer, Long> staleUntilNanos = new HashMap<>();

  SimRouter(Cluster cluster, long seed) {
    this.cluster = cluster;
    random = new SplittableRandom(seed + 3);
  }

  void set(SimNode node, Effect.SetRoutes request) {
    if (daemons.isEmpty()) {
      cluster.timeline.in(TICK_NANOS, this::tick);
    }
    Routing routing = request.routing();
    cluster.say(node.name + " routes " + routing.routes().keySet() + " at " + routing.med());
    Bgpd bgpd = daemons.computeIfAbsent(node, _ -> new Bgpd(request, cluster.nowNanos()));
    bgpd.request = request;
    bgpd.queueNanos =
        Instants.later(
            bgpd.queueNanos, cluster.nowNanos() + QUEUE_NANOS + random.nextLong(QUEUE_NANOS));
    cluster.timeline.at(bgpd.queueNanos, () -> bgpd.prefixes = routing.routes().keySet());
  }

  /** Ends the session of a speaker that restarts. */
  void restart(SimNode node) {
    Bgpd bgpd = daemons.get(node);
    if (bgpd != null && bgpd.established && isGraceful(bgpd)) {
      staleUntilNanos.put(node.index, cluster.nowNanos() + cluster.graceNanos);
      bgpd.upNanos = cluster.nowNanos() + START_NANOS;
    }
  }

  private static boolean isGraceful(Bgpd bgpd) {
    return bgpd.request.routing().router().neighbors().stream().anyMatch(Neighbor::gracefulRestart);
  }

  private void tick() {
    long now = cluster.nowNanos();
    staleUntilNanos.values().removeIf(until -> now - until >= 0);
    table
        .entrySet()
        .removeIf(
            each ->
                now - each.getValue().heardNanos > HOLD_MILLIS * MS
                    && !staleUntilNanos.containsKey(each.getKey()));
    for (SimNode node : cluster.nodes) {
      Bgpd bgpd = daemons.get(node);
      boolean runs = bgpd != null && runs(node, bgpd, now);
      if (cluster.faults.hearsClient(node.index)
          && (runs || !staleUntilNanos.containsKey(node.index))) {
        staleUntilNanos.remove(node.index);
        table.remove(node.index);
        if (bgpd != null && runs && !refused.contains(node.index)) {
          table.put(node.index, new Paths(bgpd.prefixes, bgpd.request.routing().med(), now));
        }
      }
      boolean established = runs && table.containsKey(node.index);
      if (bgpd != null && node.isAwake(now) && established != bgpd.established) {
        bgpd.established = established;
        cluster.step(node, new Event.SessionsChanged(established ? Set.of("router") : Set.of()));
      }
    }
    cluster.timeline.in(TICK_NANOS, this::tick);
  }

  private static boolean runs(SimNode node, Bgpd bgpd, long nowNanos) {
    bgpd.awakeNanos = node.isAwake(nowNanos) ? nowNanos : bgpd.awakeNanos;
    // An ending speaker waits for its withdrawal, which takes as long as any other change.
    long leaseNanos = node.alive ? GUARD_NANOS : node.draining ? QUEUE_NANOS : 0;
    // With graceful restart the first update must be complete.
    bgpd.begun |= node.speaker.isSettled() || !isGraceful(bgpd);
    if (nowNanos - bgpd.awakeNanos > leaseNanos || !bgpd.begun) {
      bgpd.upNanos = nowNanos + START_NANOS;
    }
    return nowNanos - bgpd.upNanos >= 0;
  }

  /** Returns the nodes that the router sends an IP's packets to. */
  List<Integer> nextHops(ServiceIp ip) {
    List<Integer> nodes =
        table.keySet().stream()
            .filter(index -> paths(index).prefixes.stream().anyMatch(prefix -> prefix.contains(ip)))
            .toList();
    long lowest = nodes.stream().mapToLong(index -> paths(index).med).min().orElse(0);
    return nodes.stream().filter(index -> paths(index).med == lowest).toList();
  }

  private Paths paths(int index) {
    return Objects.requireNonNull(table.get(index));
  }

  boolean runsOn(int index) {
    return daemons.containsKey(cluster.nodes.get(index));
  }

  boolean isEstablished(int index) {
    return Objects.requireNonNull(daemons.get(cluster.nodes.get(index))).established;
  }

  /** Returns what a speaker has asked of FRR last. */
  Effect.SetRoutes request(int index) {
    return Objects.requireNonNull(daemons.get(cluster.nodes.get(index))).request;
  }
}
