package dev.starling.speaker.connections.kernel;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.connections.requests.Hop;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.Neighbour;
import dev.starling.election.ServiceIp;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Probes peers' hosts by ICMP echo and by ARP or NDP, which firewalls pass. Either reply counts,
 * because a false silence resets live connections. A switch may answer a broadcast for a dead host,
 * so a broadcast only finds the MAC address that the unicast probes go to.
 */
final class AbsentHostProber {
  private static final long FIRST_NANOS = 50_000_000L;
  private static final long PROBE_NANOS = 100_000_000L;
  private static final long REST_NANOS = 400_000_000L;

  /** Finds a MAC address that has changed, as at the failover of a bond. */
  private static final int BROADCAST_EVERY = 5;

  private record Way(ClientLink card, boolean ipv6) {}

  private static final class Target {
    final long number;
    long dueNanos;
    long misses;
    boolean first = true;
    boolean asked;
    boolean heard;
    @Nullable MacAddress mac;

    Target(long number, long nowNanos) {
      this.number = number;
      dueNanos = nowNanos;
    }

    @Nullable MacAddress destination() {
      return misses % BROADCAST_EVERY == BROADCAST_EVERY - 1 ? null : mac;
    }

    void resolved(MacAddress to) {
      heard |= destination() != null || !to.equals(mac);
      mac = to;
    }
  }

  final Routine routine = new Routine();
  private final Map<Neighbour, Target> targets = new HashMap<>();
  private final Map<Way, HostProbeSockets> sockets = new HashMap<>();
  private final SecureRandom random = new SecureRandom();
  private final Supplier<Map<String, ClientLink>> cards;
  private final Supplier<Set<Hop>> hops;
  private final Consumer<KernelReport> reports;
  private volatile Set<Neighbour> wanted = Set.of();
  private long numbers;

  AbsentHostProber(
      Supplier<Map<String, ClientLink>> cards,
      Supplier<Set<Hop>> hops,
      Consumer<KernelReport> reports) {
    this.cards = cards;
    this.hops = hops;
    this.reports = reports;
  }

  void start() {
    routine.start("host-probes", this::turn, () -> closeExcept(List.of()));
  }

  void probe(Set<Neighbour> hosts) {
    wanted = hosts;
    routine.wake();
  }

  private long turn() {
    long now = System.nanoTime();
    Set<Neighbour> hosts = wanted;
    Map<String, ClientLink> links = cards.get();
    targets.keySet().retainAll(hosts);
    hosts.forEach(host -> targets.computeIfAbsent(host, _ -> new Target(++numbers, now)));
    closeExcept(hosts.isEmpty() ? List.of() : links.values());
    sockets.forEach((way, open) -> read(open, host -> way.card.equals(links.get(host.link()))));
    Map<Neighbour, Boolean> answered = new HashMap<>();
    long rest = Routine.UNTIL_WOKEN;
    for (var each : targets.entrySet()) {
      Target target = each.getValue();
      ClientLink card = links.get(each.getKey().link());
      if (card != null && now - target.dueNanos >= 0) {
        target.dueNanos = now + step(each.getKey(), target, card, answered);
      }
      rest = Math.min(rest, card == null ? REST_NANOS : target.dueNanos - now);
    }
    if (!answered.isEmpty()) {
      reports.accept(new KernelReport.Probed(answered));
    }
    return rest;
  }

  /** Judges the last probe, sends the next one if it is due, and returns the time to wait. */
  private long step(
      Neighbour host, Target target, ClientLink card, Map<Neighbour, Boolean> answered) {
    HostProbeSockets open = socketsFor(card, host.address());
    if (target.asked) {
      boolean alive = target.heard || !open.canSolicit();
      answered.put(host, alive);
      if (alive && target.misses > 0) {
        resolveGateways(host.link(), card);
      }
      target.misses = alive ? 0 : target.misses + 1;
      target.first = false;
      target.heard = false;
      if (alive) {
        target.asked = false;
        return REST_NANOS;
      }
    }
    target.asked = true;
    open.solicit(host.address(), target.destination());
    open.ping(host.address(), target.number);
    return target.first ? FIRST_NANOS : PROBE_NANOS;
  }

  /**
   * The replies release the packets that wait for a returning host; the kernel asks only each
   * second.
   */
  private void resolveGateways(String link, ClientLink card) {
    hops.get().stream()
        .filter(hop -> hop.link().equals(link))
        .flatMap(Hop::gateways)
        .distinct()
        .forEach(gateway -> socketsFor(card, gateway).solicit(gateway, null));
  }

  private void read(HostProbeSockets open, Predicate<Neighbour> onLink) {
    open.read(
        (ip, mac) ->
            targets.forEach(
                (host, target) -> {
                  if (host.address().equals(ip) && onLink.test(host)) {
                    target.resolved(mac);
                  }
                }),
        number -> targets.values().forEach(target -> target.heard |= target.number == number));
  }

  private HostProbeSockets socketsFor(ClientLink card, ServiceIp host) {
    return sockets.computeIfAbsent(
        new Way(card, host.isIpv6()),
        way -> new HostProbeSockets(card, way.ipv6, random.nextLong()));
  }

  private void closeExcept(Collection<ClientLink> used) {
    for (var rest = sockets.entrySet().iterator(); rest.hasNext(); ) {
      var each = rest.next();
      if (!used.contains(each.getKey().card)) {
        each.getValue().close();
        rest.remove();
      }
    }
  }
}
