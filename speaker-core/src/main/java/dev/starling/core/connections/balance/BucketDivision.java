package dev.starling.core.connections.balance;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.balance.buckets.BalanceStatus;
import dev.starling.core.connections.balance.buckets.BalanceStatus.Alone;
import dev.starling.core.connections.balance.buckets.BalanceStatus.LeftOut;
import dev.starling.core.connections.balance.buckets.BalanceStatus.Shares;
import dev.starling.core.connections.balance.buckets.BucketReport;
import dev.starling.core.connections.balance.buckets.BucketTable;
import dev.starling.core.connections.balance.buckets.BucketTable.Server;
import dev.starling.core.connections.balance.buckets.BucketTable.Target;
import dev.starling.core.connections.balance.buckets.Handshake;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes this node's bucket tables, which say what part of a balanced IP's new flows each node
 * gets. It also gives the status of each IP, with the reason for each node that is left out. One
 * object computes one set of tables.
 *
 * <p>Suppose that n1 owns the IP, and n2 offers to take flows. n1 still leaves n2 out if no probe
 * has proved the path to it, if n2 lacks the route back to the clients that other nodes have, or if
 * n2 fails real clients. A flow that went there would be lost, although n1 could have served it. So
 * balancing would be worse than none. See {@code
 * BalanceSimTest.aNodeGetsFlowsOnlyWhileItsPathPasses} and {@code
 * aNodeWithoutNfTablesOrAReturnRouteGetsNoFlows}.
 *
 * <p>There is a table for each link and group of ports. IPs with equal tables share one.
 */
final class BucketDivision {
  /**
   * What this node can do itself.
   *
   * @param offered the IPs for which it takes new flows
   * @param alone why it divides no flows at all; null if it does
   * @param buckets the size of its tables
   */
  record Own(
      Set<ServiceIp> offered,
      BucketReport.ReturnRoutes routes,
      @Nullable Alone alone,
      int buckets) {}

  /** The nodes that get the flows of one link, each with its address unless it is this node. */
  private record Servers(
      SortedMap<String, Optional<ServiceIp>> addresses, SortedMap<String, LeftOut> leftOut) {}

  final Map<BucketTable, Set<Target>> tables = new HashMap<>();
  final Map<ServiceIp, BalanceStatus> statuses = new HashMap<>();

  /** Why each node is left out of any IP, even one that it serves alone as the owner. */
  final SortedMap<String, Set<LeftOut>> causes = new TreeMap<>();

  /** An example for each node that is left out for {@link LeftOut#CLIENTS_FAIL}. */
  final SortedMap<String, Handshake> failures = new TreeMap<>();

  private final String node;
  private final Own own;
  private final ShareFitness fitness;
  private final PeerOffers offers;
  private final ProvenPaths paths;
  private final FailingPeers failing;
  private final SortedSet<String> nodes;

  /** Most IPs have equal maps in their status, which 1,000 IPs should not repeat. */
  private final Map<SortedMap<String, Integer>, SortedMap<String, Integer>> knownWeights =
      new HashMap<>();

  BucketDivision(Own own, ShareFitness fitness, ProvenPaths paths, FailingPeers failing) {
    this.failing = failing;
    this.own = own;
    this.fitness = fitness;
    this.paths = paths;
    node = fitness.node();
    offers = fitness.offers();
    nodes = new TreeSet<>(fitness.facts().keySet());
    nodes.addAll(offers.nodes());
  }

  /**
   * Adds an IP whose clients arrive on these links.
   *
   * @param owner null if it has none
   */
  void add(KeptIp ip, List<String> links, @Nullable String owner) {
    SortedMap<String, LeftOut> unfit = new TreeMap<>();
    List<String> offering = admit(ip, unfit);
    Servers shown = new Servers(new TreeMap<>(), new TreeMap<>());
    offering.forEach(name -> shown.leftOut.put(name, LeftOut.NO_SEGMENT));
    Servers best = null;
    for (String link : links) {
      Servers servers = admitOn(link, ip, offering);
      if (own.alone == null) {
        Balance.of(ip).groups().forEach(group -> addTable(ip, group, link, servers));
      }
      best = best == null || servers.addresses.size() > best.addresses.size() ? servers : best;
    }
    best = best == null ? shown : best;
    unfit.putAll(best.leftOut);
    addStatus(ip, best.addresses.keySet(), unfit, owner);
  }

  /** Whether a node is left out only because its offer or the test of its path is still missing. */
  boolean isIncomplete() {
    return causes.values().stream()
        .flatMap(Set::stream)
        .anyMatch(it -> it == LeftOut.NOT_OFFERED || it == LeftOut.PATH_UNTESTED);
  }

  /** Returns the nodes that offer to take flows, and adds the others to {@code leftOut}. */
  private List<String> admit(KeptIp ip, Map<String, LeftOut> leftOut) {
    List<String> offering = new ArrayList<>();
    Set<String> subset = fitness.subset(ip, Balance.of(ip));
    for (String name : nodes) {
      if (!Balance.of(ip).includes(name) || !fitness.isPlanned(name, ip)) {
        continue;
      }
      LeftOut obstacle = fitness.obstacle(name, ip);
      boolean offered = name.equals(node) ? own.offered.contains(ip.ip()) : offers.has(name, ip);
      // A node withdraws its offer at once, but declares a change of health only after a challenge.
      if (offered
          && (obstacle == null || obstacle == LeftOut.UNHEALTHY || obstacle == LeftOut.DAMPED)) {
        offering.add(name);
      } else if (obstacle != null || subset == null || subset.contains(name)) {
        leftOut.put(name, Objects.requireNonNullElse(obstacle, LeftOut.NOT_OFFERED));
      }
    }
    return offering;
  }

  /**
   * Sorts the offering nodes into those that get the flows of one link, and those that are left
   * out.
   */
  private Servers admitOn(String link, KeptIp ip, List<String> offering) {
    var servers = new Servers(new TreeMap<>(), new TreeMap<>());
    boolean ipv6 = ip.ip().isIpv6();
    // Where no node has such a route, the clients are on the segment.
    boolean routed = offering.stream().anyMatch(name -> hasReturnRoute(name, ipv6));
    for (String name : offering) {
      var path = name.equals(node) ? ProvenPaths.Verdict.LOCAL : paths.review(name, link, ipv6);
      LeftOut obstacle = path.obstacle();
      Handshake failure = failing.failureOf(name, ip.ip());
      if (obstacle != null) {
        servers.leftOut.put(name, obstacle);
      } else if (routed && !hasReturnRoute(name, ipv6)) {
        servers.leftOut.put(name, LeftOut.NO_RETURN_ROUTE);
      } else if (failure != null) {
        servers.leftOut.put(name, LeftOut.CLIENTS_FAIL);
        failures.putIfAbsent(name, failure);
      } else {
        servers.addresses.put(name, Optional.ofNullable(path.address()));
      }
    }
    return servers;
  }

  private boolean hasReturnRoute(String name, boolean ipv6) {
    BucketReport.ReturnRoutes routes = name.equals(node) ? own.routes : offers.routesOf(name);
    return ipv6 ? routes.ipv6() : routes.ipv4();
  }

  private void addTable(KeptIp ip, Balance.Group group, String link, Servers all) {
    List<Server> servers = new ArrayList<>();
    all.addresses.forEach(
        (name, address) -> {
          if (group.weightOf(name) > 0) {
            servers.add(new Server(name, group.weightOf(name), address.orElse(null)));
          }
        });
    // A node that serves alone needs a table too, to record its sessions.
    if (!servers.isEmpty()) {
      var search = search(servers, () -> untested(ip, group, link, all));
      var table = new BucketTable(link, group.byClient(), own.buckets, servers, search);
      Set<Target> targets = tables.computeIfAbsent(table, _ -> new HashSet<>());
      if (group.ports().isEmpty()) {
        targets.add(new Target(ip.ip(), null));
      }
      group.ports().forEach(port -> targets.add(new Target(ip.ip(), port)));
    }
  }

  /**
   * Returns the ring in which a UDP flow or a sticky client finds its node after the buckets have
   * moved; null without a peer. A returning node may get flows before its own path tests have
   * ended, so it searches untested peers if it has no others.
   */
  private BucketTable.@Nullable Search search(
      List<Server> servers, Supplier<List<Server>> untested) {
    List<Server> ring = new ArrayList<>(servers);
    if (ring.stream().allMatch(it -> it.address() == null)) {
      ring.addAll(untested.get());
    }
    return ring.stream()
        .filter(it -> it.address() != null)
        .min(
            Comparator.comparing((Server it) -> it.node().compareTo(node) < 0)
                .thenComparing(Server::node))
        .map(Server::address)
        .map(next -> new BucketTable.Search(next, ring.size(), /* open= */ false))
        .orElse(null);
  }

  private List<Server> untested(KeptIp ip, Balance.Group group, String link, Servers all) {
    return all.leftOut.keySet().stream()
        .filter(name -> all.leftOut.get(name) == LeftOut.PATH_UNTESTED && group.weightOf(name) > 0)
        // The owner risks no flow on such a path: it may be serving alone.
        .filter(_ -> !node.equals(fitness.table().owners().get(ip.ip())))
        .map(name -> new Server(name, 1, paths.review(name, link, ip.ip().isIpv6()).address()))
        .toList();
  }

  private void addStatus(
      KeptIp ip, Set<String> servers, SortedMap<String, LeftOut> leftOut, @Nullable String owner) {
    Alone alone = own.alone;
    if (alone == null && owner != null && !owner.equals(node) && !divides(owner)) {
      alone = Alone.OWNER_UNABLE;
    } else if (alone == null && servers.stream().allMatch(name -> name.equals(owner))) {
      alone = Alone.NO_OTHER_NODE;
    }
    List<Shares> groups = new ArrayList<>();
    for (Balance.Group group : Balance.of(ip).groups()) {
      SortedMap<String, Integer> weights = new TreeMap<>();
      for (String name : alone == null ? servers : Set.<String>of()) {
        weights.compute(name, (_, _) -> group.weightOf(name) > 0 ? group.weightOf(name) : null);
      }
      if (weights.isEmpty() && owner != null) {
        weights.put(owner, Math.max(1, group.weightOf(owner)));
      }
      groups.add(new Shares(group, knownWeights.computeIfAbsent(weights, it -> it)));
    }
    if (own.alone != null) {
      leftOut.clear();
    }
    leftOut.forEach(
        (name, why) -> causes.computeIfAbsent(name, _ -> EnumSet.noneOf(LeftOut.class)).add(why));
    if (alone != null && owner != null) {
      leftOut.remove(owner);
    }
    while (leftOut.size() > Balance.NODES_MAX) {
      leftOut.pollLastEntry();
    }
    statuses.put(ip.ip(), new BalanceStatus(groups, leftOut, alone));
  }

  private boolean divides(String peer) {
    return offers.nodes().contains(peer) && offers.reportOf(peer).forwards();
  }
}
