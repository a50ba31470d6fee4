package dev.starling.core.connections;

import dev.starling.core.Effect;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.connections.ring.AbsentHolder;
import dev.starling.core.connections.ring.Departures;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.step.StepEffects;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells the edge who gets this node's list of connections, and whose clients to wake. */
final class ResetRequests {
  /**
   * What this node knows at one step.
   *
   * @param ips those with {@code reset}
   * @param serving the IPs that it serves
   * @param draining the IPs that it drains
   */
  record State(
      List<KeptIp> ips,
      Set<ServiceIp> serving,
      Set<ServiceIp> draining,
      Assignment assignment,
      List<BgpStatus.Route> routes,
      Set<String> members,
      boolean leaseHeld) {
    boolean holds(KeptIp ip) {
      return serving.contains(ip.ip()) || draining.contains(ip.ip());
    }
  }

  private final String node;
  private final PeerHolders peers;
  private final Departures departures;
  private Map<MemberId, Set<ServiceIp>> replicas = Map.of();

  ResetRequests(String node, PeerHolders peers) {
    this.node = node;
    this.peers = peers;
    departures = new Departures(node);
  }

  void replicate(Map<MemberId, Set<ServiceIp>> next, StepEffects out) {
    if (!next.equals(replicas)) {
      replicas = next;
      out.send(new Effect.AskKernel(new KernelRequest.Replicate(next)));
    }
  }

  /** Whether no clients wait to be woken. */
  boolean isIdle() {
    return departures.isIdle();
  }

  /** Asks to wake the clients that are due, and returns when to call again. */
  long follow(State state, long nowNanos, StepEffects out) {
    // A lone node that finds several hosts silent is more likely cut off itself.
    boolean trusted =
        state.leaseHeld
            && (state.members.size() > 1
                || peers.absent().stream().filter(AbsentHolder::isDead).count() == 1);
    Set<String> dead = new HashSet<>();
    Set<String> vanished = new HashSet<>();
    for (AbsentHolder each : peers.absent()) {
      if (!each.report.leaving()) {
        vanished.add(each.node);
      }
      if (each.isDead() && trusted && !state.members.contains(each.node)) {
        dead.add(each.node);
        reset(each, state, out);
      } else if (!each.isDead() && !each.reset.isEmpty()) {
        each.reset.clear();
        out.send(new Effect.AskKernel(new KernelRequest.CancelReset(each.node)));
      }
    }
    return departures.follow(places(state), vanished::contains, dead::contains, nowNanos, out);
  }

  /** Resets a dead host's connections to the IPs that this node serves, once. */
  private static void reset(AbsentHolder host, State state, StepEffects out) {
    Set<ServiceIp> due =
        state.ips.stream()
            .map(KeptIp::ip)
            .filter(ip -> state.serving.contains(ip) && !host.reset.contains(ip))
            .collect(Collectors.toSet());
    if (host.reset.addAll(due)) {
      boolean shared = state.routes.stream().anyMatch(route -> due.contains(route.ip()));
      out.send(new Effect.AskKernel(new KernelRequest.Reset(host.node, due, shared)));
    }
  }

  private Map<ServiceIp, Departures.Place> places(State state) {
    Map<Integer, Set<String>> holders = new HashMap<>();
    if (!state.ips.isEmpty()) {
      peers.live().forEach((peer, report) -> add(peer, report.serving(), holders));
      peers.live().forEach((peer, report) -> add(peer, report.draining(), holders));
      peers.absent().forEach(each -> add(each.node, each.held.keySet(), holders));
    }
    Map<ServiceIp, Departures.Place> places = new HashMap<>();
    for (KeptIp ip : state.ips) {
      Set<String> hosts = new HashSet<>(holders.getOrDefault(ip.key(), Set.of()));
      String owner = state.assignment.owners().get(ip.ip());
      boolean elected = state.assignment.services().apply(ip.ip()) != null;
      if (owner != null) {
        hosts.add(owner);
      } else if (!elected && !ip.rule().drains()) {
        // No report tells who announces such an IP.
        hosts.addAll(state.members);
      }
      hosts.remove(node);
      if (state.holds(ip)) {
        hosts.add(node);
      }
      boolean reachable = state.leaseHeld && (owner != null || !elected);
      places.put(
          ip.ip(),
          new Departures.Place(hosts, reachable, state.serving.contains(ip.ip()), ip.managed()));
    }
    return places;
  }

  private static void add(String host, Set<Integer> keys, Map<Integer, Set<String>> holders) {
    keys.forEach(key -> holders.computeIfAbsent(key, _ -> new HashSet<>()).add(host));
  }
}
