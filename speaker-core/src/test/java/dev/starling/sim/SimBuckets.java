package dev.starling.sim;

import dev.starling.core.Event;
import dev.starling.core.connections.balance.buckets.BucketHashing;
import dev.starling.core.connections.balance.buckets.BucketReport;
import dev.starling.core.connections.balance.buckets.BucketRequest;
import dev.starling.core.connections.balance.buckets.BucketTable;
import dev.starling.core.connections.balance.buckets.BucketTable.Server;
import dev.starling.core.connections.balance.buckets.BucketTable.Target;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Each host's bucket tables, and the thread that writes them. */
final class SimBuckets {
  private static final long SECOND_NANOS = 1_000_000_000L;

  private record Tables(Map<Target, List<Server>> servers, int ttlMax, long untilNanos) {}

  private final Cluster cluster;
  private final SimConnections tcp;
  private final SplittableRandom random = new SplittableRandom(41);
  private final BucketHashing hashing = new BucketHashing();
  private final Map<Integer, BucketRequest.Divide> pending = new HashMap<>();
  private final Map<Integer, Tables> tables = new HashMap<>();

  /** The last request of each host whose kernel refuses tables. */
  private final Map<Integer, BucketRequest.Divide> refused = new HashMap<>();

  private final Map<Integer, BucketRequest.Divide> applied = new HashMap<>();
  private final Set<Integer> refusing = new HashSet<>();

  /** The IPs whose closed conntrack entries each host has deleted. */
  final Map<Integer, Set<ServiceIp>> deletedClosed = new HashMap<>();

  SimBuckets(Cluster cluster, SimConnections tcp) {
    this.cluster = cluster;
    this.tcp = tcp;
  }

  void divide(SimNode node, BucketRequest.Divide request) {
    if (!request.tables().isEmpty() || tables.containsKey(node.index) || !pending.isEmpty()) {
      pending.put(node.index, request);
      cluster.timeline.in(1 + random.nextLong(tcp.applyNanos), () -> apply(node));
    }
  }

  void deleteClosed(int host, Set<ServiceIp> ips) {
    deletedClosed.computeIfAbsent(host, _ -> new HashSet<>()).addAll(ips);
  }

  /** Makes a host's kernel refuse the tables from the next write on. */
  void refuse(int host) {
    refusing.add(host);
  }

  /** Ends a refusal. The thread then writes its last request. */
  void accept(SimNode node) {
    refusing.remove(node.index);
    BucketRequest.Divide last = refused.remove(node.index);
    if (last != null) {
      pending.putIfAbsent(node.index, last);
      apply(node);
      cluster.step(node, new Event.KernelReported(new BucketReport.Divided(true)));
    }
  }

  private void apply(SimNode node) {
    BucketRequest.Divide request = pending.remove(node.index);
    if (request == null) {
      return;
    }
    if (refusing.contains(node.index)) {
      tables.remove(node.index);
      tcp.revision++;
      if (refused.put(node.index, request) == null) {
        cluster.step(node, new Event.KernelReported(new BucketReport.Divided(false)));
      }
      return;
    }
    applied.put(node.index, request);
    cluster.timeline.in(
        1,
        () ->
            cluster.step(node, new Event.KernelReported(new BucketReport.TablesWritten(request))));
    Map<Target, List<Server>> servers = new HashMap<>();
    request
        .tables()
        .forEach(
            (table, targets) -> {
              List<Server> hashed = hashing.serversOf(table);
              targets.forEach(target -> servers.put(target, hashed));
            });
    long untilNanos = cluster.nowNanos() + request.lifetimeSeconds() * SECOND_NANOS;
    Tables before = tables.put(node.index, new Tables(servers, request.ttlMax(), untilNanos));
    if (before == null || !before.servers.equals(servers)) {
      tcp.revision++;
      var names =
          request.tables().keySet().stream()
              .map(it -> it.servers().stream().map(Server::node).toList());
      cluster.say(node.name + " divides among " + names.toList());
    }
  }

  /** Returns the hosts that the first packet of an unknown session visits after its bucket's. */
  List<Integer> searchedFrom(int first, ServiceIp ip) {
    List<Integer> visited = new ArrayList<>();
    BucketTable.Search search = searchOf(first, ip);
    for (int host = first; search.open() && visited.size() < search.hops(); visited.add(host)) {
      host = SimConnections.hostOf(searchOf(host, ip).next());
    }
    return visited;
  }

  private BucketTable.Search searchOf(int host, ServiceIp ip) {
    return Objects.requireNonNull(applied.get(host)).tables().entrySet().stream()
        .filter(it -> it.getValue().contains(new Target(ip, null)))
        .findAny()
        .map(it -> it.getKey().search())
        .orElseThrow();
  }

  /** Returns the IPs that a host has tables for. */
  List<ServiceIp> ips(int host) {
    Tables own = tables.get(host);
    return own == null ? List.of() : own.servers.keySet().stream().map(Target::ip).toList();
  }

  void remove(int host) {
    pending.remove(host);
    tables.remove(host);
  }

  /** Returns the host to which {@code first} passes a flow of any port; itself without a table. */
  int hostOf(ServiceIp ip, int bucket, int first) {
    return hostOf(new Target(ip, null), bucket, first);
  }

  int hostOf(Target target, int bucket, int first) {
    Tables own = tables.get(first);
    List<Server> servers =
        own == null || own.untilNanos - cluster.nowNanos() <= 0 ? null : own.servers.get(target);
    ServiceIp address = servers == null ? null : servers.get(bucket % servers.size()).address();
    return address == null ? first : SimConnections.hostOf(address);
  }

  /** Returns the number of buckets that {@code first} gives each host. */
  SortedMap<Integer, Integer> shares(ServiceIp ip, int first) {
    SortedMap<Integer, Integer> shares = new TreeMap<>();
    for (int bucket = 0; bucket < BucketTable.BUCKETS_MAX; bucket++) {
      shares.merge(hostOf(ip, bucket, first), 1, Integer::sum);
    }
    return shares;
  }

  /** Returns the TTL with which the packets that {@code first} passes on arrive. */
  int arrivalTtl(int first) {
    return Objects.requireNonNull(tables.get(first)).ttlMax + 1;
  }
}
