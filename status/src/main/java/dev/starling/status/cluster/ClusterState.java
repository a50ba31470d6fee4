package dev.starling.status.cluster;

import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.absence.restart.Grace;
import dev.starling.core.cluster.DrainReport;
import dev.starling.core.cluster.DrainState;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.status.node.GroupStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The cluster at one moment. Immutable.
 *
 * @param nodes the expected nodes and the members, by name
 * @param drainedBy by IP: the nodes that have lost it, and serve its open connections
 * @param failovers newest first
 */
public record ClusterState(
    ElectionSnapshot election,
    String cluster,
    Instant time,
    List<Node> nodes,
    IpTable ips,
    Map<String, List<String>> drainedBy,
    List<FeatureOverview> features,
    List<Failover> failovers) {

  /** Ranking an IP costs time, so {@link #awaitingFailback} examines only this many. */
  private static final int RANKED_MAX = 512;

  /**
   * One node.
   *
   * @param member null if it is not in the view
   * @param peer null for this node
   * @param key the id of its newest key, or empty
   * @param reports whether its release sends reports
   * @param grace null unless it keeps its IPs while its speaker restarts
   */
  public record Node(
      String name,
      boolean expected,
      SpeakerStatus.@Nullable MemberStatus member,
      GroupStatus.@Nullable Peer peer,
      String key,
      boolean reports,
      @Nullable PeerReport report,
      @Nullable Grace grace) {
    boolean votesOnly() {
      return member != null && member.voteOnly();
    }

    boolean isLate(long nowNanos) {
      return report == null || report.isOverdue(nowNanos);
    }

    /** Whether this speaker has neither a description nor a report of the node. */
    boolean isUnheard() {
      return report == null && grace == null && (member == null || !member.known());
    }

    NodeReport reported() {
      return report == null ? NodeReport.NONE : report.sent().report();
    }

    /** Returns the state that it reports, or else what its description shows. */
    String state() {
      if (member == null) {
        return grace == null ? "DOWN" : "RESTARTING";
      }
      // The description is the faster of the two.
      if (member.draining()) {
        return "DRAINING";
      }
      String reported = reported().state();
      if (!reported.isEmpty() && !reported.equals("DRAINING")) {
        return reported;
      }
      return member.settled() ? "ACTIVE" : "SETTLING";
    }

    boolean isHandingOver() {
      return DrainReport.decode(reported().why()).handingOver();
    }

    /** Whether the node drains only for a member that is too old, which has its own finding. */
    boolean standsAside() {
      return DrainReport.decode(reported().why())
          .reasons()
          .equals(List.of(DrainState.MEMBER_TOO_OLD));
    }

    /** Whether only the label that kubeadm gives each control-plane node drains it. */
    boolean isExcluded() {
      return member != null
          && DrainReport.decode(reported().why()).reasons().equals(List.of("EXCLUDE_LABEL"));
    }

    boolean isOnKubernetes() {
      return reported().settings().values().containsKey(NodeReport.Settings.DRAIN_ANNOTATION);
    }
  }

  SpeakerStatus status() {
    return election.status();
  }

  /**
   * Whether this speaker starts or rejoins, and has yet to meet the others or to hear from them.
   */
  boolean isStarting() {
    SpeakerStatus.ViewStatus view = status().view();
    if (view == null) {
      return true;
    }
    // The state DRAINING hides SETTLING.
    boolean settling =
        status().state() == SpeakerState.SETTLING
            || view.members().stream().anyMatch(it -> it.self() && !it.settled());
    return settling && (lacksQuorum() || view.members().stream().anyMatch(it -> !it.known()));
  }

  boolean lacksQuorum() {
    return 2 * members() <= election.expected().size();
  }

  /**
   * Whether this speaker's plan is out of date, so it knows neither all IPs nor their candidates.
   */
  boolean hasStalePlan() {
    return election.outcome().stale().contains(status().node());
  }

  /** Whether this speaker knows of no node that announces the IP, but cannot rule one out. */
  boolean isUnknown(IpTable.Row row) {
    return row.problem() && (row.isAnsweredElsewhere() || isStarting() || hasStalePlan());
  }

  /** Returns the members whose problems may be missing, because their reports are late. */
  List<String> unreported() {
    return nodes.stream()
        .filter(it -> it.member() != null && it.reports() && it.isLate(status().atNanos()))
        .map(Node::name)
        .toList();
  }

  /** Whether the speaker that has assembled this state only votes, and so elects no owners. */
  boolean isOfVoter() {
    return nodes.stream().anyMatch(it -> it.votesOnly() && it.name().equals(status().node()));
  }

  /** Returns what the node reports, or else what this speaker knows; null if it drains no IP. */
  NodeReport.@Nullable Draining draining(Node node) {
    NodeReport.Draining reported = node.reported().connections();
    if (reported != null) {
      return reported;
    }
    int count = (int) drainedBy.values().stream().filter(it -> it.contains(node.name())).count();
    return count == 0 ? null : new NodeReport.Draining(count, null);
  }

  /** Returns the nodes that only a failback time keeps from an IP. */
  Set<String> awaitingFailback() {
    Standings standings = election.outcome().standings();
    Set<String> waiting = new HashSet<>();
    if (standings.isNeutral()) {
      return waiting;
    }
    Map<Object, Boolean> delayedByRule = new HashMap<>();
    int left = RANKED_MAX;
    for (IpTable.Row row : ips.rows()) {
      IpRanking wanted = row.wanted();
      if (wanted != null
          && delayedByRule.computeIfAbsent(
              standings.rankKey(row.ip(), wanted.service()), _ -> hasDelayedNode(wanted))) {
        status().ips().get(row.elected()).excluded().entrySet().stream()
            .filter(it -> it.getValue().equals("FAILBACK") || it.getValue().equals("DAMPED"))
            .forEach(it -> waiting.add(it.getKey()));
        if (--left == 0) {
          break;
        }
      }
    }
    return waiting;
  }

  private boolean hasDelayedNode(IpRanking wanted) {
    Standings standings = election.outcome().standings();
    return election.facts().keySet().stream()
        .anyMatch(
            node ->
                standings.rank(node, wanted.ip(), wanted.service(), /* afterFailback= */ false)
                    != standings.rank(
                        node, wanted.ip(), wanted.service(), /* afterFailback= */ true));
  }

  /**
   * Returns for how long an IP has had its owner. This speaker may have started since, and the
   * owner's may have restarted, so the longer of their two times counts.
   */
  long ownedMillis(IpTable.Row row, long seenMillis) {
    for (Node node : nodes) {
      PeerReport peer = node.report();
      NodeReport.Tenures tenures = node.reported().tenures();
      if (peer != null
          && tenures != null
          && node.name().equals(row.owner())
          && node.reported().owned() == ips.ownedBy(node.name())) {
        long ageMillis = peer.ageMillis(status().atNanos());
        long claimed = tenures.newest().getOrDefault(row.ip().text(), tenures.others());
        return Math.max(seenMillis, peer.sent().timeMillis() + ageMillis - claimed * 1_000);
      }
    }
    return seenMillis;
  }

  int members() {
    return election.facts().size();
  }
}
