package dev.starling.sim;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.health.linkcheck.ReplyPath;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.time.Delays;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The hosts' addresses on the service link, its router, and the faults that keep the carrier. */
final class ServiceNetwork {
  static final ServiceIp ROUTER = ServiceIp.of("192.0.2.254");

  /** A machine on the hosts' switch. It stays on while the router is off. */
  private static final ServiceIp CLIENT = ServiceIp.of("192.0.2.253");

  /** A guest on a host's own bridge, which that host reaches without its uplink. */
  private static final ServiceIp GUEST = ServiceIp.of("192.0.2.252");

  private static final MacAddress NEIGHBOUR_MAC = new MacAddress(0x020000000101L);

  /** What a switch port does with a node's frames. */
  enum Path {
    WHOLE,
    DEAD,
    DEAF,
    MUTE,
    /** The port reaches the peers, but neither the router nor the clients behind it. */
    UNROUTED,
    /** The port is on a switch that has lost its uplink to the router and the clients. */
    ISLAND
  }

  /** Whether the speakers talk on another network. */
  boolean separate;

  /** Whether the link counts for a service that names none. */
  boolean general;

  boolean hasRouter = true;
  boolean routerIsOn = true;

  /** Whether the speakers have seen a request of {@link #CLIENT}. */
  boolean hasClient = true;

  /** The hosts that have a {@link #GUEST}. */
  final BitSet guests = new BitSet();

  /** Whether the settings name a witness that does not exist, in place of the router. */
  boolean witnessIsMistyped;

  /** The probes sent so far, and those of them that were broadcasts. */
  int probes;

  int broadcasts;

  /** Whether the switch answers broadcast requests for each host, also for a dead one. */
  boolean suppressesArp;

  private final Cluster cluster;
  private final SplittableRandom random;
  private final Path[] paths;
  private final ServiceIp[] addresses;
  private final int prefix;
  private final boolean[] addressless;
  private final boolean[] misnumbered;
  private final Map<Integer, Long> graceNanos = new HashMap<>();
  private final BitSet unrouted = new BitSet();

  ServiceNetwork(Cluster cluster, int size, long seed) {
    this.cluster = cluster;
    random = new SplittableRandom(~seed);
    paths = new Path[size];
    addressless = new boolean[size];
    misnumbered = new boolean[size];
    Arrays.fill(paths, Path.WHOLE);
    // A large cluster does not fit behind the service IPs, and uses the blocks below them.
    prefix = size > 40 ? 22 : 24;
    addresses = new ServiceIp[size];
    Arrays.setAll(
        addresses,
        i ->
            ServiceIp.of(
                prefix == 24 ? "192.0.2." + (211 + i) : "192.0." + i / 250 + "." + (i % 250 + 1)));
  }

  void path(int index, Path path) {
    cluster.say("path of " + SimNode.nameOf(index) + " " + path);
    paths[index] = path;
  }

  /** Removes or restores the addresses of a node. On a shared network that cuts its datagrams. */
  void address(int index, boolean present) {
    cluster.say("address of " + SimNode.nameOf(index) + (present ? " back" : " lost"));
    addressless[index] = !present;
    if (!separate && present) {
      cluster.faults.heal();
    } else if (!separate) {
      // The speaker answers ARP during the grace.
      cluster.faults.firewall(index);
    }
    graceNanos.put(index, cluster.nowNanos() + Delays.ADDRESS_GRACE_NANOS);
    cluster.timeline.in(
        Delays.ADDRESS_GRACE_NANOS,
        () -> {
          if (!separate && addressless[index]) {
            cluster.faults.part(index, index + 1);
          }
        });
    SimNode node = cluster.nodes.get(index);
    cluster.timeline.in(
        random.nextLong(100_000_000L),
        () -> cluster.whenAwake(node, () -> cluster.step(node, addressed(index))));
  }

  /** Removes or restores the routes of a node. On a shared network that cuts its datagrams. */
  void route(int index, boolean present) {
    cluster.say("route of " + SimNode.nameOf(index) + (present ? " back" : " lost"));
    unrouted.set(index, !present);
    if (!separate) {
      cluster.faults.part(index, present ? 0 : index + 1);
    }
    var none = new ReplyPath.NoRoute();
    var lost =
        new ReplyPath(Map.of(new Subnet(ROUTER, prefix), none, Subnet.ALL_IPV6, none), false, null);
    var event = new Event.ReplyPathsChanged(present ? Map.of() : Map.of(SimNode.LINK, lost));
    SimNode node = cluster.nodes.get(index);
    cluster.whenAwake(node, () -> cluster.step(node, event));
  }

  /** A node starts with an address of another VLAN. */
  void misnumber(int index) {
    misnumbered[index] = true;
    addressless[index] = true;
  }

  /** Whether a client is served if this node answers it. */
  boolean serves(int index) {
    return paths[index] == Path.WHOLE
        && !addressless[index]
        && !unrouted.get(index)
        && cluster.nodes.get(index).linkUp;
  }

  boolean passes(int from, int to) {
    boolean sends = paths[from] != Path.DEAD && paths[from] != Path.MUTE;
    boolean hears = paths[to] != Path.DEAD && paths[to] != Path.DEAF;
    return sends && hears && (paths[from] == Path.ISLAND) == (paths[to] == Path.ISLAND);
  }

  /** Whether both hosts have the link, the address and the route for an IP packet. */
  boolean carriesIp(int from, int to) {
    return separate || (carriesIpOnLink(from, to) && !unrouted.get(from));
  }

  /** The same for a packet that needs no route. */
  boolean carriesIpOnLink(int from, int to) {
    return passes(from, to)
        && IntStream.of(from, to).allMatch(it -> cluster.nodes.get(it).linkUp && !addressless[it]);
  }

  boolean reachesRouter(int index) {
    return hasRouter
        && routerIsOn
        && paths[index] == Path.WHOLE
        && cluster.faults.hearsClient(index);
  }

  /** Whether the responder of {@code owner} leaves a probe of {@code asker} unanswered. */
  boolean defers(SimNode owner, SimNode asker, ServiceIp ip) {
    return owner.deferred.contains(ip) && !asker.deferred.contains(ip);
  }

  InetAddress bindOf(int index) {
    return separate
        ? InetAddress.ofLiteral("198.51.100." + (index + 1))
        : addressOf(index).address();
  }

  private ServiceIp addressOf(int index) {
    return addresses[index];
  }

  Event addressed(int index) {
    if (misnumbered[index]) {
      return new Event.LinkAddressed(
          SimNode.LINK, List.of(new LinkAddress(ServiceIp.of("10.9.9.9"), 24)), List.of());
    }
    var ipv6 =
        new LinkAddress(ServiceIp.of((index < 100 ? "2001:db8::f0" : "2001:db8::1:") + index), 64);
    List<LinkAddress> own =
        addressless[index] ? List.of() : List.of(new LinkAddress(addressOf(index), prefix), ipv6);
    return new Event.LinkAddressed(SimNode.LINK, own, hasRouter ? List.of(ROUTER) : List.of());
  }

  /** The router, or the kernel of a peer, replies whether or not a speaker runs there. */
  void probe(SimNode from, Effect.ProbeLink probe) {
    if (probe.mac() != null && !probe.mac().isUnicast()) {
      throw new AssertionError(from.name + " probes the multicast address " + probe.mac());
    }
    probes++;
    broadcasts += probe.mac() == null ? 1 : 0;
    MacAddress mac = macAnswering(from, probe.target(), probe.mac() == null);
    boolean lost = random.nextDouble() >= Math.pow(1 - cluster.loss, 2);
    if (mac != null && !lost) {
      var reply = new Event.ProbeAnswered(probe.link(), probe.target(), mac);
      cluster.timeline.in(
          1 + random.nextLong(2 * cluster.delayMaxNanos), () -> cluster.loops.capture(from, reply));
    }
  }

  /** Returns who answers a node's ARP request for an address, or null. */
  @Nullable MacAddress macAnswering(SimNode from, ServiceIp target, boolean broadcast) {
    if (!from.linkUp) {
      return null;
    }
    if (target.equals(CLIENT) || target.equals(GUEST)) {
      return target.equals(GUEST) || reachesClient(from.index) ? NEIGHBOUR_MAC : null;
    }
    for (SimNode peer : cluster.nodes.reversed()) {
      if (target.equals(addressOf(peer.index))
          && (answers(peer.index, from.index) || (broadcast && suppressesArp))) {
        return MacAddress.parse(cluster.segment.macOf(peer.index)).orElseThrow();
      }
    }
    return target.equals(ROUTER) && reachesRouter(from.index)
        ? new MacAddress(0x020000000100L)
        : null;
  }

  void probeNeighbours(SimNode from, String link) {
    if (guests.get(from.index)) {
      probe(from, new Effect.ProbeLink(link, GUEST, NEIGHBOUR_MAC));
    }
    if (reachesClient(from.index)) {
      probe(from, new Effect.ProbeLink(link, CLIENT, NEIGHBOUR_MAC));
    }
  }

  private boolean reachesClient(int index) {
    return hasClient && paths[index] == Path.WHOLE && cluster.faults.hearsClient(index);
  }

  private boolean answers(int peer, int asker) {
    return cluster.nodes.get(peer).linkUp
        && (!addressless[peer]
            || graceNanos.getOrDefault(peer, cluster.nowNanos()) - cluster.nowNanos() > 0)
        && passes(asker, peer)
        && passes(peer, asker)
        && cluster.faults.shareSegment(asker, peer);
  }
}
