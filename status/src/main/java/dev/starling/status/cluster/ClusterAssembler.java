package dev.starling.status.cluster;

import dev.starling.core.SpeakerStatus;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.status.json.FeatureFields;
import dev.starling.status.node.ConnectionsStatus;
import dev.starling.status.node.GroupStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Joins this speaker's election with the members' reports. For one thread at a time. */
public final class ClusterAssembler {
  private static final Comparator<String> NATURAL =
      Comparator.comparing(ClusterAssembler::padded).thenComparing(Comparator.naturalOrder());

  private final List<? extends ClusterFeature> features;
  private @Nullable IpTable last;

  public ClusterAssembler(List<? extends ClusterFeature> features) {
    this.features = features;
  }

  /**
   * Returns the state of the cluster.
   *
   * @param own the features' fields of this speaker's status
   * @param reports by node, this one's included
   */
  public ClusterState assemble(
      ElectionSnapshot election,
      GroupStatus membership,
      List<ConnectionsStatus.Drain> drains,
      FeatureFields own,
      Map<String, PeerReport> reports,
      RoutedIps routes,
      List<Failover> failovers,
      Instant time) {
    IpTable.Reported reported = reported(election, reports, routes);
    // A new table of 20,000 IPs for each request would cause full garbage collections.
    if (last == null || !last.isOf(election.outcome(), routes, reported)) {
      last = new IpTable(election.outcome(), routes, reported);
    }
    Map<String, List<String>> drainedBy = new HashMap<>();
    drains.forEach(it -> drainedBy.computeIfAbsent(it.ip(), _ -> new ArrayList<>()).add(it.node()));
    Map<String, NodeReport> contents = new HashMap<>();
    reports.forEach((node, peer) -> contents.put(node, peer.sent().report()));
    var sources = new FeatureOverview.Sources(election, own, contents, last);
    return new ClusterState(
        election,
        membership.cluster(),
        time,
        nodes(election, membership, reports),
        last,
        drainedBy,
        features.stream().map(it -> it.overview(sources)).toList(),
        failovers);
  }

  private IpTable.Reported reported(
      ElectionSnapshot election, Map<String, PeerReport> reports, RoutedIps routes) {
    SortedMap<String, BitSet> byNode = new TreeMap<>();
    Map<String, Map<String, String>> refusals = new HashMap<>();
    reports.forEach(
        (node, peer) -> {
          NodeReport report = peer.sent().report();
          byNode.compute(node, (_, _) -> routes.decode(report.routes()));
          Map<String, String> refused = report.refused();
          if (refused != null && !refused.isEmpty()) {
            refusals.put(node, refused);
          }
        });
    return new IpTable.Reported(
        byNode,
        byNode.keySet().containsAll(election.facts().keySet()),
        refusals,
        features.stream()
            .flatMap(it -> it.unreachable(election).stream())
            .collect(Collectors.toSet()));
  }

  private static List<ClusterState.Node> nodes(
      ElectionSnapshot election, GroupStatus membership, Map<String, PeerReport> reports) {
    SpeakerStatus status = election.status();
    SpeakerStatus.ViewStatus view = status.view();
    Map<String, SpeakerStatus.MemberStatus> members = new HashMap<>();
    if (view == null) {
      members.put(
          status.node(),
          new SpeakerStatus.MemberStatus(
              status.node(),
              "",
              /* self= */ true,
              /* known= */ true,
              /* settled= */ false,
              /* draining= */ false,
              Collections.emptySortedSet()));
    } else {
      // Of two members on one node the younger counts, as in the election.
      view.members().forEach(member -> members.put(member.node(), member));
    }
    Map<String, GroupStatus.Peer> peers = new HashMap<>();
    membership.peers().forEach(peer -> peers.put(peer.node(), peer));
    Set<String> reporters =
        election.reporters().stream()
            .map(ElectionSnapshot.Reporter::node)
            .collect(Collectors.toSet());
    String ownKey = membership.keys().isEmpty() ? "" : membership.keys().getFirst().id();
    SortedSet<String> names = new TreeSet<>(NATURAL);
    names.addAll(election.expected());
    names.addAll(members.keySet());
    List<ClusterState.Node> nodes = new ArrayList<>();
    for (String name : names) {
      boolean self = name.equals(status.node());
      GroupStatus.Peer peer = self ? null : peers.get(name);
      String key = self ? ownKey : peer == null ? "" : peer.newestKeyId();
      nodes.add(
          new ClusterState.Node(
              name,
              election.expected().contains(name),
              members.get(name),
              peer,
              key,
              self || reporters.contains(name),
              reports.get(name),
              election.graces().stream()
                  .filter(each -> each.node().equals(name))
                  .findAny()
                  .orElse(null)));
    }
    return nodes;
  }

  /** Pads a name's final number, so that n2 comes before n10. */
  private static String padded(String name) {
    int start = name.length();
    while (start > 0 && Character.isDigit(name.charAt(start - 1))) {
      start--;
    }
    return name.substring(0, start) + (char) ('0' + name.length() - start) + name.substring(start);
  }
}
