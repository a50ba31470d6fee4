package dev.starling.sim;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.connections.balance.buckets.BucketRequest;
import dev.starling.core.connections.requests.Hop;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.connections.requests.RingMemory;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Clients' TCP connections, each host's forwarding rules, and the threads that set them. */
final class SimConnections {
  private static final long SECOND_NANOS = 1_000_000_000L;

  /** An open connection, which one host knows. */
  record Connection(ServiceIp ip, int host) {}

  /** What becomes of a client's packet. */
  enum Fate {
    DELIVERED,
    DROPPED,
    RESET
  }

  private record Listed(Connection connection, MemberId replica) {}

  private record Rules(Map<Hop, Set<ServiceIp>> hops, long untilNanos) {}

  final Set<Connection> open = new LinkedHashSet<>();

  /** The connections that a speaker has reset or woken. */
  final Set<Connection> woken = new HashSet<>();

  /** The nodes that have prompted their own programs. */
  final Set<Integer> promptedLocally = new HashSet<>();

  /** The nodes whose reset was cancelled. */
  final Set<String> spared = new HashSet<>();

  /** The nodes without nf_tables. */
  final Set<Integer> unable = new HashSet<>();

  /** The host that announced each IP last, which is where clients send to. */
  final Map<ServiceIp, Integer> neighbours = new HashMap<>();

  /** Whether the speakers have a folder for their state, as on hosts. A Pod has none. */
  boolean hasFolder = true;

  /** The longest wait for a change of the rules. */
  long applyNanos = 3_000_000;

  /** Grows whenever a kernel gets other rules or tables. */
  long revision;

  final SimPaths paths;
  final SimBuckets buckets;

  private final Cluster cluster;
  private final Set<Listed> listed = new HashSet<>();
  private final Map<Integer, RingMemory> stored = new HashMap<>();
  private final SplittableRandom random = new SplittableRandom(37);
  private final Map<Integer, Rules> rules = new HashMap<>();
  private final Map<SimNode, KernelRequest.Forward> pending = new HashMap<>();
  private final Map<SimNode, KernelRequest.Watch> watches = new HashMap<>();
  private final Map<Integer, KernelRequest.Replicate> replicas = new HashMap<>();

  /** How long a starting speaker takes to find out what its kernel supports. */
  long surveyMillis;

  SimConnections(Cluster cluster) {
    this.cluster = cluster;
    paths = new SimPaths(cluster, this);
    buckets = new SimBuckets(cluster, this);
  }

  private void support(SimNode node, boolean able) {
    List<LinkAddress> card =
        List.of(
            new LinkAddress(ServiceIp.of("198.51.100." + (node.index + 1)), 24),
            new LinkAddress(ServiceIp.of("fe80::" + Integer.toHexString(node.index + 1)), 64));
    report(node, new KernelReport.Support(able, able, new TreeMap<>(Map.of(SimNode.LINK, card))));
  }

  /** Starts the threads of a speaker whose settings keep connections. */
  void start(SimNode node) {
    boolean able = !unable.contains(node.index);
    Set<ServiceIp> inherited = new HashSet<>(buckets.ips(node.index));
    Rules old = rules.get(node.index);
    long leastNanos = KernelReport.Inherited.LIFETIME.toNanos();
    inherited.removeIf(
        ip ->
            old == null
                || old.untilNanos - cluster.nowNanos() <= leastNanos
                || !forwards(node.index, ip));
    if (!inherited.isEmpty()) {
      report(node, new KernelReport.Inherited(inherited));
    }
    if (surveyMillis == 0) {
      support(node, able);
    } else {
      cluster.timeline.in(surveyMillis * 1_000_000, () -> support(node, able));
    }
    if (able) {
      paths.start(node);
    }
    poll(node, 0);
  }

  /** Hands a starting speaker the file of its predecessor. */
  void recall(SimNode node) {
    RingMemory memory = stored.get(node.index);
    if (memory != null && hasFolder) {
      report(node, new KernelReport.Recalled(memory));
    }
  }

  static int hostOf(ServiceIp address) {
    byte[] bytes = address.address().getAddress();
    return bytes[bytes.length - 1] - 1;
  }

  private void report(SimNode node, KernelReport report) {
    cluster.step(node, new Event.KernelReported(report));
  }

  private void poll(SimNode node, int round) {
    KernelRequest.Watch watch = watches.get(node);
    if (watch != null && !watch.counted().isEmpty() && round % 10 == 0) {
      report(
          node,
          new KernelReport.Counted(
              watch.counted().stream()
                  .collect(
                      Collectors.toMap(
                          ip -> ip, ip -> open.contains(new Connection(ip, node.index)) ? 1 : 0))));
    }
    cluster.timeline.in(
        SECOND_NANOS / 10, () -> cluster.whenAwake(node, () -> poll(node, round + 1)));
  }

  /** Returns who answers ARP or NDP for the address of a ring's card, which a firewall passes. */
  @Nullable MacAddress macAnswering(SimNode from, ServiceIp card) {
    int to = hostOf(card);
    return cluster.faults.shareSegment(from.index, to)
            && cluster.network.passes(from.index, to)
            && cluster.network.passes(to, from.index)
        ? MacAddress.parse(cluster.segment.macOf(to)).orElseThrow()
        : null;
  }

  boolean passes(int from, int to) {
    return cluster.faults.carriesIp(from, to) && cluster.network.passes(from, to);
  }

  void ask(SimNode node, KernelRequest request) {
    switch (request) {
      case KernelRequest.Forward forward -> {
        pending.put(node, forward);
        cluster.timeline.in(
            1 + random.nextLong(applyNanos) + cluster.loops.waitNanos(node), () -> apply(node));
      }
      case BucketRequest.Divide divide -> buckets.divide(node, divide);
      case BucketRequest.DeleteClosed(var ips) -> buckets.deleteClosed(node.index, ips);
      case KernelRequest.OfFeature other -> throw new AssertionError("not simulated: " + other);
      case KernelRequest.Bypassed(boolean found) ->
          cluster.timeline.in(1, () -> support(node, !found));
      case KernelRequest.Watch watch -> watches.put(node, watch);
      case KernelRequest.TestPaths test -> paths.test(node, test);
      case KernelRequest.Replicate replicate -> {
        if (cluster.faults.hearsClient(node.index)) {
          replicas.put(node.index, replicate);
          replicate
              .replicas()
              .forEach(
                  (to, ips) ->
                      ips.forEach(
                          ip -> listed.add(new Listed(new Connection(ip, node.index), to))));
        }
      }
      case KernelRequest.Reset(String dead, var ips, _) ->
          reset(node, Integer.parseInt(dead.substring(1)) - 1, ips);
      case KernelRequest.Remember(var memory) -> stored.put(node.index, memory);
      case KernelRequest.CancelReset(String alive) -> spared.add(alive);
      case KernelRequest.Wake(var ips) -> ips.forEach(ip -> wake(new Connection(ip, node.index)));
      case KernelRequest.WakeFormer(String former, var ips) ->
          wakeFormer(node, Integer.parseInt(former.substring(1)) - 1, ips);
      case KernelRequest.WakeLocal _ -> promptedLocally.add(node.index);
      case KernelRequest.RemoveTable _ -> {
        pending.remove(node);
        rules.remove(node.index);
        revision++;
        buckets.remove(node.index);
      }
      case KernelRequest.KeepAddresses(var seconds) ->
          seconds.forEach(
              (ip, time) -> {
                if (open.contains(new Connection(ip, node.index))) {
                  cluster.addresses.keep(node, ip, time);
                }
              });
    }
  }

  private void apply(SimNode node) {
    KernelRequest.Forward request = pending.remove(node);
    if (request != null) {
      Rules before =
          rules.put(
              node.index,
              new Rules(
                  request.rules(), cluster.nowNanos() + request.lifetimeSeconds() * SECOND_NANOS));
      if (before == null || !before.hops.equals(request.rules())) {
        revision++;
        cluster.say(node.name + " forwards " + request.rules());
      }
      cluster.whenAwake(node, () -> report(node, new KernelReport.Applied(request.number())));
    }
  }

  private void reset(SimNode node, int dead, Set<ServiceIp> ips) {
    KernelRequest.Replicate sent = replicas.get(dead);
    if (sent != null && cluster.faults.hearsClient(node.index)) {
      sent.replicas().getOrDefault(node.id, Set.of()).stream()
          .filter(ips::contains)
          .forEach(ip -> wake(new Connection(ip, dead)));
    }
  }

  /** A former replica keeps its list, and a prompt ends no connection that is still delivered. */
  private void wakeFormer(SimNode node, int former, Set<ServiceIp> ips) {
    for (ServiceIp ip : ips) {
      var connection = new Connection(ip, former);
      if (listed.contains(new Listed(connection, node.id))
          && send(connection, node.index) == Fate.RESET) {
        wake(connection);
      }
    }
  }

  private void wake(Connection connection) {
    if (open.remove(connection)) {
      cluster.say("wake " + connection);
      woken.add(connection);
    }
  }

  boolean hasTable(int host) {
    return rules.containsKey(host);
  }

  /** Whether any host has a rule in force. */
  boolean forwards(int host, ServiceIp ip) {
    Rules own = rules.get(host);
    return own != null && own.hops.values().stream().anyMatch(ips -> ips.contains(ip));
  }

  boolean anyForwards() {
    return rules.values().stream()
        .anyMatch(it -> !it.hops.isEmpty() && it.untilNanos - cluster.nowNanos() > 0);
  }

  /** Follows a packet of {@code connection} from the host {@code first}, as {@link Hop} says. */
  Fate send(Connection connection, int first) {
    return send(connection, first, 0);
  }

  /** The same for a connection that hashes to {@code bucket} if its IP is balanced. */
  Fate send(Connection connection, int first, int bucket) {
    int host = buckets.hostOf(connection.ip, bucket, first);
    int ttl = host == first ? 64 : buckets.arrivalTtl(first);
    boolean arrives = cluster.faults.hearsClient(first) && (host == first || passes(first, host));
    while (arrives && host != connection.host) {
      Hop hop = hopOf(host, connection.ip);
      if (hop == null) {
        return refuse(host);
      }
      ttl = ttl > hop.ttlMax() ? Hop.TTL_BASE + hop.size() : ttl;
      ServiceIp to =
          ttl > Hop.TTL_BASE ? hop.next() : ttl == Hop.TTL_BASE ? hop.tail() : hop.onward();
      if (to == null || --ttl == 0) {
        return hop.drops() ? Fate.DROPPED : refuse(host);
      }
      arrives = passes(host, hostOf(to));
      host = hostOf(to);
    }
    return arrives ? Fate.DELIVERED : Fate.DROPPED;
  }

  /** A packet that the firewall drops reaches no socket, and so causes no reset. */
  private Fate refuse(int host) {
    return cluster.faults.isFirewalled(host) ? Fate.DROPPED : Fate.RESET;
  }

  private @Nullable Hop hopOf(int host, ServiceIp ip) {
    Rules set = rules.get(host);
    return set == null || set.untilNanos - cluster.nowNanos() <= 0
        ? null
        : set.hops.entrySet().stream()
            .filter(it -> it.getValue().contains(ip))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(null);
  }
}
