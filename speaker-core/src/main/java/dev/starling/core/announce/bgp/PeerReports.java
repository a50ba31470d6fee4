package dev.starling.core.announce.bgp;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The last {@link RouteReport} of each other member, and the routes that the routers keep for a
 * node that restarts.
 *
 * <p>Suppose that n1 fails its checks, and the speaker of the healthy n2 restarts. n2 leaves the
 * view, but with graceful restart the routers keep its routes. If n1 forgot those, it would
 * announce as the last resort, and draw clients to its broken application. So the routes count as
 * <i>kept</i> until n2's grace has ended and its new speaker has had time to connect.
 *
 * <p>This class also tells {@link MedLevel} which nodes have died. A node that has drained, or that
 * returns within its grace, is not among them.
 */
final class PeerReports {
  private record Peer(RouteReport report, boolean draining) {}

  private final MemberTable members;
  private final PeerField<RouteReport> reports =
      new PeerField<>(FieldCodec.ROUTES, RouteReport::parse, RouteReport.NONE);
  private SortedMap<String, Peer> peers = new TreeMap<>();
  private final SortedMap<String, RouteReport> restarting = new TreeMap<>();

  /** The routes that the routers keep for each restarting node. */
  private final Map<String, Map<ServiceIp, Integer>> kept = new TreeMap<>();

  private long membersRevision = -1;
  private long revision;

  PeerReports(MemberTable members) {
    this.members = members;
  }

  /**
   * Follows the members, and returns the last report of each that has left without a drain. A node
   * that restarts keeps its routes, and counts only if its grace ends without its return.
   */
  SortedMap<String, RouteReport> update(Predicate<String> restarts) {
    departed()
        .forEach(
            (node, report) -> {
              restarting.put(node, report);
              if (report.graceful() && !report.connecting()) {
                keep(node, report.keptRoutes());
              }
            });
    if (kept.keySet().removeIf(node -> !restarts.test(node) && !reports.of(node).connecting())) {
      revision++;
    }
    if (restarting.isEmpty()) {
      return Collections.emptySortedMap();
    }
    restarting.keySet().removeAll(peers.keySet());
    SortedMap<String, RouteReport> dead = new TreeMap<>(restarting);
    dead.keySet().removeIf(restarts);
    restarting.keySet().removeAll(dead.keySet());
    return dead;
  }

  private SortedMap<String, RouteReport> departed() {
    if (membersRevision == members.revision()) {
      return Collections.emptySortedMap();
    }
    membersRevision = members.revision();
    boolean changed = reports.update(members);
    SortedMap<String, Peer> next = new TreeMap<>();
    for (MemberId member : members.others()) {
      String node = members.nodeOf(member);
      if (node != null) {
        next.put(node, new Peer(reports.of(node), members.descriptionOf(member).draining()));
      }
    }
    SortedMap<String, RouteReport> dead = new TreeMap<>();
    peers.forEach(
        (node, peer) -> {
          if (!next.containsKey(node) && !peer.draining) {
            dead.put(node, peer.report);
          }
        });
    revision += changed || !next.equals(peers) ? 1 : 0;
    peers = next;
    return dead;
  }

  /** Returns a counter that grows when a report changes. */
  long revision() {
    return revision;
  }

  void keep(String node, Map<ServiceIp, Integer> ips) {
    kept.put(node, ips);
  }

  /** Whether the routers have the route of a healthy node that restarts. */
  boolean isKept(ServiceIp ip) {
    return kept.values().stream().anyMatch(ips -> ips.getOrDefault(ip, 1) == 0);
  }

  /** Returns the routes that the routers keep for a node, or would if it restarted now. */
  Map<ServiceIp, Integer> keptRoutesOf(String node) {
    return kept.getOrDefault(node, reports.of(node).keptRoutes());
  }

  /** Whether the routers have the route of a node whose failing checks weigh less. */
  boolean hasLighter(ServiceIp ip, int weight, boolean byBgp) {
    Predicate<Map<ServiceIp, Integer>> lighter = all -> all.getOrDefault(ip, weight) < weight;
    return peers.values().stream().map(peer -> peer.report.weights()).anyMatch(lighter)
        || (byBgp && kept.values().stream().anyMatch(lighter));
  }

  boolean isAnyDemoted() {
    return peers.values().stream().anyMatch(peer -> peer.report.demoted());
  }

  boolean isMember(String node) {
    return peers.containsKey(node);
  }

  boolean isAnnounced(ServiceIp ip) {
    return peers.values().stream().anyMatch(peer -> peer.report.announced().contains(ip));
  }

  /** Returns the reports of the members whose files announce other routes than {@code digest}. */
  SortedMap<String, RouteReport> differingFrom(int digest) {
    SortedMap<String, RouteReport> differing = new TreeMap<>();
    if (members.knowsAll() && members.allUseFields()) {
      peers.forEach((node, peer) -> differing.put(node, peer.report));
      differing.values().removeIf(report -> report.digest() == digest);
      differing.keySet().removeIf(node -> !members.sharesServicesWith(node));
    }
    return differing;
  }

  /** Returns the lowest level of a member, or {@code otherwise} if that is lower. */
  long lowestLevel(long otherwise) {
    long lowest = otherwise;
    for (Peer peer : peers.values()) {
      lowest = peer.report.level() == 0 ? lowest : Math.min(lowest, peer.report.level());
    }
    return lowest;
  }

  /** Returns the members that send no MED. */
  SortedSet<String> blockers() {
    SortedSet<String> nodes = new TreeSet<>();
    peers.forEach(
        (node, peer) -> {
          if (peer.report.blocksLevels()) {
            nodes.add(node);
          }
        });
    return nodes;
  }
}
