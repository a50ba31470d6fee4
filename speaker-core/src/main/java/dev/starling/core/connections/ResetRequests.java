package dev.starling.core.connections;

import dev.starling.core.Effect;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.connections.ring.AbsentHolder;
import dev.starling.core.connections.ring.Departures;
import dev.starling.core.connections.ring.LocalDrains;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells the edge who gets a copy of this node's list of connections, and whose clients to wake.
 *
 * <p>Suppose that n1 loses power while a client waits for its answer. The client sends nothing, so
 * it gets no reset from the new owner n2, and hangs until its own timeout. To prevent that, n1
 * keeps sending its list to n2 while it lives. When n1's host has been found dead, this class on n2
 * asks for a reset of each listed connection, and the clients reconnect. See {@code
 * ConnectionsSimTest.theClientsOfADeadHostAreWokenAfterTwoSecondsAndNoOthers}.
 *
 * <p>A reset is final, so a node acts on a silence only while it holds its lease, and cancels the
 * resets if the host answers again ({@code
 * ConnectionsSimTest.aHostThatAnswersAgainIsSparedAndGetsItsPackets}). {@link Departures} handles
 * the clients that a living host leaves behind.
 */
final class ResetRequests {
  private final StepContext step;
  private final String node;
  private final PeerHolders peers;
  private final LocalDrains drains;
  private final OwnHoldings own;
  private final WakerChoice wakers;
  private final Departures departures;
  private Map<MemberId, Set<ServiceIp>> replicas = Map.of();
  private Set<ServiceIp> unserved = Set.of();

  ResetRequests(StepContext step, RingState ring, OwnHoldings own, WakerChoice wakers) {
    this.step = step;
    this.own = own;
    this.wakers = wakers;
    node = ring.node();
    peers = ring.peers();
    drains = ring.drains();
    departures = new Departures(node);
  }

  /** Sends the requests that are due, and returns when to call again. */
  long update(ElectedState elected, List<BgpStatus.Route> routes, long nowNanos, StepEffects out) {
    List<KeptIp> ips =
        own.ips().values().stream()
            .filter(it -> own.support().resets() && it.rule().reset())
            .toList();
    Map<MemberId, Set<ServiceIp>> next =
        wakers.of(ips.stream().filter(this::holds).toList(), elected.facts());
    if (!next.equals(replicas)) {
      replicas = next;
      out.send(new Effect.AskKernel(new KernelRequest.Replicate(next)));
    }
    return own.isReady() ? wake(ips, elected, routes, nowNanos, out) : Instants.NEVER;
  }

  /** Sets the IPs that this node does not answer for yet, and returns whether that is a change. */
  boolean withhold(Set<ServiceIp> ips) {
    boolean changed = !ips.equals(unserved);
    unserved = ips;
    return changed;
  }

  private boolean holds(KeptIp ip) {
    return own.serving().contains(ip.ip()) || drains.all().containsKey(ip.ip());
  }

  /** Whether no clients wait to be woken. */
  boolean isIdle() {
    return departures.isIdle();
  }

  /** Asks to wake the clients that are due, and returns when to call again. */
  private long wake(
      List<KeptIp> ips,
      ElectedState elected,
      List<BgpStatus.Route> routes,
      long nowNanos,
      StepEffects out) {
    // A lone node that finds several hosts silent is more likely cut off itself.
    boolean trusted =
        step.hasLease()
            && (elected.facts().size() > 1
                || peers.absent().stream().filter(AbsentHolder::isDead).count() == 1);
    Set<String> dead = new HashSet<>();
    Set<String> vanished = new HashSet<>();
    for (AbsentHolder each : peers.absent()) {
      if (!each.report.leaving()) {
        vanished.add(each.node);
      }
      if (each.isDead() && trusted && !elected.facts().containsKey(each.node)) {
        dead.add(each.node);
        reset(each, ips, routes, out);
      } else if (!each.isDead() && !each.reset.isEmpty()) {
        each.reset.clear();
        out.send(new Effect.AskKernel(new KernelRequest.CancelReset(each.node)));
      }
    }
    return departures.follow(
        places(ips, elected), vanished::contains, dead::contains, nowNanos, out);
  }

  /** Resets a dead host's connections to the IPs that this node serves, once. */
  private void reset(
      AbsentHolder host, List<KeptIp> ips, List<BgpStatus.Route> routes, StepEffects out) {
    Set<ServiceIp> due =
        ips.stream()
            .map(KeptIp::ip)
            .filter(ip -> own.serving().contains(ip) && !host.reset.contains(ip))
            .filter(ip -> !unserved.contains(ip))
            .collect(Collectors.toSet());
    if (host.reset.addAll(due)) {
      boolean shared = routes.stream().anyMatch(route -> due.contains(route.ip()));
      out.send(new Effect.AskKernel(new KernelRequest.Reset(host.node, due, shared)));
    }
  }

  /** Returns for each IP the hosts that its clients' packets can still reach. */
  private Map<ServiceIp, Departures.Place> places(List<KeptIp> ips, ElectedState elected) {
    Map<Integer, Set<String>> holders = new HashMap<>();
    if (!ips.isEmpty()) {
      peers.live().forEach((peer, report) -> add(peer, report.serving(), holders));
      peers.live().forEach((peer, report) -> add(peer, report.draining(), holders));
      peers.absent().forEach(each -> add(each.node, each.held.keySet(), holders));
    }
    Map<ServiceIp, Departures.Place> places = new HashMap<>();
    for (KeptIp ip : ips) {
      Set<String> hosts = new HashSet<>(holders.getOrDefault(ip.key(), Set.of()));
      String owner = elected.assignment().owners().get(ip.ip());
      boolean hasElection = elected.assignment().services().apply(ip.ip()) != null;
      if (owner != null) {
        hosts.add(owner);
      } else if (!hasElection && !ip.rule().drains()) {
        // No report tells who announces such an IP.
        hosts.addAll(elected.facts().keySet());
      }
      hosts.remove(node);
      if (holds(ip)) {
        hosts.add(node);
      }
      boolean promoting = node.equals(owner) && unserved.contains(ip.ip());
      boolean reachable = step.hasLease() && (owner != null || !hasElection) && !promoting;
      boolean served = own.serving().contains(ip.ip());
      places.put(ip.ip(), new Departures.Place(hosts, reachable, served, ip.managed()));
    }
    return places;
  }

  private static void add(String host, Set<Integer> keys, Map<Integer, Set<String>> holders) {
    keys.forEach(key -> holders.computeIfAbsent(key, _ -> new HashSet<>()).add(host));
  }
}
