package dev.starling.status.cluster;

import dev.starling.core.SpeakerStatus;
import dev.starling.core.connections.ring.ConnectionStatus.Coverage;
import dev.starling.core.json.JsonField;
import dev.starling.membership.MembershipStatus;
import dev.starling.status.json.FeatureFields;
import dev.starling.status.node.AssignmentStatus;
import dev.starling.status.node.GroupStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code /api/cluster}, as the speaker of {@code node} sees the cluster.
 *
 * @param starting whether that speaker has not met the others yet, so its counts say nothing
 * @param awaitsHistory whether earlier failovers may still be missing
 */
public record ClusterStatus(
    String node,
    String cluster,
    String time,
    @JsonField.OmitEmpty boolean starting,
    boolean majority,
    int expected,
    int members,
    Verdict verdict,
    Ips ips,
    List<Node> nodes,
    @JsonField.OmitEmpty List<ServicePrimary> primaries,
    List<Failover> failovers,
    List<FailoverEvent> events,
    @JsonField.OmitEmpty boolean awaitsHistory,
    List<AssignmentStatus.Pool> pools,
    long droppedMessages,
    FeatureFields features) {

  /** The {@code unknown} IPs are those of the unannounced that another host may announce. */
  public record Ips(int total, int announced, int unannounced, int unknown) {}

  /**
   * An expected node or a member.
   *
   * @param awaitsFailback whether it would own an IP but for {@code failback} or its damping
   * @param reports whether its release sends reports
   */
  public record Node(
      String name,
      boolean self,
      boolean expected,
      boolean member,
      String state,
      boolean draining,
      boolean excluded,
      @JsonField.OmitEmpty boolean voteOnly,
      @Nullable Long lastHeardMillis,
      String key,
      int owned,
      @JsonField.OmitEmpty boolean awaitsFailback,
      @JsonField.OmitNull NodeReport.@Nullable Draining connections,
      @JsonField.OmitNull @Nullable Coverage drainCoverage,
      List<String> usableLinks,
      boolean reports,
      @Nullable Report report,
      FeatureFields features) {

    /** Returns its report, or an empty one. */
    public NodeReport reported() {
      return report == null ? NodeReport.NONE : report.content();
    }
  }

  /** A node's report, with the times that the receiver has measured. */
  public record Report(
      @JsonField.Inline NodeReport content,
      long ageMillis,
      @JsonField.OmitEmpty boolean overdue,
      @Nullable Long clockOffsetMillis,
      long uptimeMillis) {}

  public Optional<Node> node(String name) {
    return nodes.stream().filter(it -> it.name().equals(name)).findFirst();
  }

  /** Returns the roles in a service; empty unless a member reports that it has a primary. */
  public Optional<ServicePrimary> primaryOf(String service) {
    return primaries.stream().filter(it -> it.service().equals(service)).findFirst();
  }

  public static ClusterStatus of(ClusterState state, boolean awaitsHistory, long droppedMessages) {
    IpTable ips = state.ips();
    Set<String> waiting = state.awaitingFailback();
    boolean starting = state.isStarting();
    int unknown = (int) ips.rows().stream().limit(ips.problems()).filter(state::isUnknown).count();
    Set<String> unmet = starting ? unmet(state) : Set.of();
    return new ClusterStatus(
        state.status().node(),
        state.cluster(),
        state.time().toString(),
        starting,
        state.status().majority(),
        state.election().expected().size(),
        state.members(),
        ClusterVerdict.of(state),
        new Ips(ips.rows().size(), ips.rows().size() - ips.problems(), ips.problems(), unknown),
        state.nodes().stream().map(node -> node(node, state, waiting, unmet)).toList(),
        ServicePrimary.of(state),
        state.failovers().stream().filter(Failover::hasMoved).toList(),
        FailoverEvent.of(state.failovers()),
        awaitsHistory || starting,
        pools(state),
        droppedMessages,
        FeatureFields.of(state.features(), FeatureOverview::clusterFields));
  }

  /** A peer that a starting speaker has not met yet is down only if it stays silent. */
  private static Set<String> unmet(ClusterState state) {
    var problems = new ReportedProblems(state);
    return state.nodes().stream()
        .filter(node -> node.isUnheard() && problems.silenceOf(node.name()).isEmpty())
        .map(ClusterState.Node::name)
        .collect(Collectors.toSet());
  }

  private static Node node(
      ClusterState.Node node, ClusterState state, Set<String> waiting, Set<String> unmet) {
    SpeakerStatus.MemberStatus member = node.member();
    GroupStatus.Peer peer = node.peer();
    PeerReport report = node.report();
    long heard = peer == null ? MembershipStatus.NEVER : peer.lastHeardMillis();
    return new Node(
        node.name(),
        node.name().equals(state.status().node()),
        node.expected(),
        member != null,
        unmet.contains(node.name()) ? "UNKNOWN" : node.state(),
        member != null && member.draining(),
        node.isExcluded(),
        node.votesOnly(),
        heard == MembershipStatus.NEVER ? null : heard,
        node.key(),
        state.isOfVoter() ? (int) node.reported().owned() : state.ips().ownedBy(node.name()),
        waiting.contains(node.name()),
        state.draining(node),
        node.reported().drainCoverage(),
        member == null ? List.of() : List.copyOf(member.usableLinks()),
        node.reports(),
        report == null ? null : report(report, state),
        FeatureFields.of(state.features(), it -> it.memberFields(node.name())));
  }

  private static Report report(PeerReport peer, ClusterState state) {
    long ageMillis = peer.ageMillis(state.status().atNanos());
    NodeReport report = peer.sent().report();
    long started = Objects.requireNonNullElse(report.startedMillis(), 0L);
    return new Report(
        report.forClients(),
        ageMillis,
        peer.isOverdue(state.status().atNanos()),
        peer.clockOffsetMillis(),
        peer.sent().timeMillis() - started + ageMillis);
  }

  private static List<AssignmentStatus.Pool> pools(ClusterState state) {
    for (ClusterState.Node node : state.nodes()) {
      var pools = node.reported().pools();
      if (pools != null && !pools.isEmpty()) {
        return pools;
      }
    }
    return List.of();
  }
}
