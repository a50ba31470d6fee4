package dev.starling.speaker.core.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.speaker.core.Capability;
import dev.starling.speaker.core.FieldCodec;
import dev.starling.speaker.core.cluster.MemberTable;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The last {@link RouteReport} of each other member. */
final class PeerReports {
  private record Peer(List<Byte> field, RouteReport report, boolean draining) {}

  private final MemberTable members;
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
    if (kept.keySet().removeIf(node -> !restarts.test(node) && !reportOf(node).connecting())) {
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
    SortedMap<String, List<Byte>> fields = members.field(FieldCodec.ROUTES);
    SortedMap<String, Peer> next = new TreeMap<>();
    for (MemberId member : members.others()) {
      String node = members.nodeOf(member);
      if (node != null) {
        List<Byte> field = fields.getOrDefault(node, List.of());
        next.put(
            node, new Peer(field, read(node, field), members.descriptionOf(member).draining()));
      }
    }
    SortedMap<String, RouteReport> dead = new TreeMap<>();
    peers.forEach(
        (node, peer) -> {
          if (!next.containsKey(node) && !peer.draining) {
            dead.put(node, peer.report);
          }
        });
    revision += next.equals(peers) ? 0 : 1;
    peers = next;
    return dead;
  }

  private RouteReport read(String node, List<Byte> field) {
    Peer last = peers.get(node);
    return last != null && last.field.equals(field)
        ? last.report
        : Objects.requireNonNullElse(RouteReport.parse(field), RouteReport.NONE);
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
    return kept.getOrDefault(node, reportOf(node).keptRoutes());
  }

  private RouteReport reportOf(String node) {
    Peer peer = peers.get(node);
    return peer == null ? RouteReport.NONE : peer.report;
  }

  /** Whether the routers have the route of a node whose failing checks weigh less. */
  boolean hasLighter(ServiceIp ip, int weight, boolean byBgp) {
    Predicate<Map<ServiceIp, Integer>> lighter = all -> all.getOrDefault(ip, weight) < weight;
    return peers.values().stream().map(peer -> peer.report.weights()).anyMatch(lighter)
        || (byBgp && kept.values().stream().anyMatch(lighter));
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
    if (members.allUseFields()) {
      peers.forEach((node, peer) -> differing.put(node, peer.report));
      differing.values().removeIf(report -> report.digest() == digest);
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

  /** Returns the members that send no MED, or keep the group from exchanging levels. */
  SortedSet<String> blockers() {
    SortedSet<String> nodes = new TreeSet<>();
    if (members.hasOlderMember()) {
      nodes.addAll(members.nodesKnownToLack(Capability.SERVICE_LISTS));
    }
    peers.forEach(
        (node, peer) -> {
          if (peer.report.blocksLevels()) {
            nodes.add(node);
          }
        });
    return nodes;
  }
}
