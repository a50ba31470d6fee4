package dev.starling.cli.drain;

import dev.starling.cli.Failure;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.feature.CommandFeatures;
import dev.starling.core.cluster.DrainReport;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.json.Json;
import java.util.List;
import java.util.Objects;

/** One node's entry in {@code /api/cluster}. */
record NodeState(ClusterStatus.Node entry) {

  static NodeState in(ClusterStatus cluster, SpeakerClient client, String node) {
    return cluster.nodes().stream()
        .filter(each -> each.name().equals(node))
        .map(NodeState::new)
        .findFirst()
        .orElseThrow(
            () -> new Failure("the speaker at " + client.address() + " knows no node " + node));
  }

  boolean isMember() {
    return entry.member();
  }

  boolean isDraining() {
    return entry.draining() || state().equals("DRAINING");
  }

  String state() {
    return entry.report() != null ? report().state() : entry.state();
  }

  List<String> drainReasons() {
    return report().state().equals("DRAINING")
        ? DrainReport.decode(report().why()).reasons()
        : List.of();
  }

  /** Whether a report is due and has not come. The node's routes are then unknown. */
  boolean lacksReport() {
    return isMember() && entry.reports() && entry.report() == null;
  }

  boolean isHandingOver() {
    return DrainReport.decode(report().why()).handingOver();
  }

  /**
   * Returns what the node says of its failed {@code onRelease}; empty if no demotion has failed.
   */
  List<String> failedDemotions() {
    if (report().obstacles().noneMatch(it -> it.is(ProblemCode.DEMOTION_FAILED))) {
      return List.of();
    }
    return report()
        .obstacles()
        .filter(it -> it.is(ProblemCode.DEMOTION_FAILED) || it.is(ProblemCode.COMMAND_FAILED))
        .map(Problem::message)
        .toList();
  }

  /** Whether the node's own election gives it as many IPs as that of the speaker that answered. */
  boolean agreesOnOwned() {
    return entry.report() == null || report().owned() == entry.owned();
  }

  /** Whether the node serves clients of IPs that it need not own or route. */
  boolean servesForOthers() {
    return CommandFeatures.drains().stream().anyMatch(it -> it.servesForOthers(entry));
  }

  /** Whether clients reach the node, so that a drain has something to move. */
  boolean hasClients() {
    return entry.owned() > 0 || routes() > 0 || servesForOthers();
  }

  long routes() {
    return bgp().routes();
  }

  long sessionsUp() {
    return bgp().establishedCount();
  }

  long sessionsDown() {
    return bgp().sessionCount() - sessionsUp();
  }

  private NodeReport.Bgp bgp() {
    return Objects.requireNonNullElse(report().bgp(), Json.empty(NodeReport.Bgp.class));
  }

  private NodeReport report() {
    return entry.reported();
  }
}
