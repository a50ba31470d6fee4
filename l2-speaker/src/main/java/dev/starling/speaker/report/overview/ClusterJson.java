package dev.starling.speaker.report.overview;

import dev.starling.membership.MembershipStatus;
import dev.starling.speaker.core.SpeakerStatus;
import dev.starling.speaker.report.overview.peers.PeerReport;
import dev.starling.speaker.status.json.JsonObject;
import dev.starling.speaker.status.json.JsonTree;
import java.util.List;

/** Writes {@code /api/cluster}. */
final class ClusterJson {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The fields of a report that only speakers read. */
  private static final List<String> INTERNAL =
      List.of("routes", "refused", "pools", "sequence", "timeMillis", "startedMillis");

  private ClusterJson() {}

  static JsonObject of(ClusterState state) {
    IpTable ips = state.ips();
    return new JsonObject()
        .with("node", state.status().node())
        .with("cluster", state.cluster())
        .with("time", state.time().toString())
        .with("majority", state.status().majority())
        .with("expected", state.election().expected().size())
        .with("members", state.members())
        .with("verdict", ClusterVerdict.of(state))
        .with(
            "ips",
            new JsonObject()
                .with("total", ips.rows().size())
                .with("announced", ips.rows().size() - ips.problems())
                .with("unannounced", ips.problems()))
        .with("nodes", state.nodes().stream().map(node -> node(node, state)).toList())
        .with("failovers", state.failovers())
        .with("pools", pools(state));
  }

  private static JsonObject node(ClusterState.Node node, ClusterState state) {
    SpeakerStatus.MemberStatus member = node.member();
    MembershipStatus.PeerState peer = node.peer();
    PeerReport report = node.report();
    long heard = peer == null ? MembershipStatus.NEVER : peer.lastHeardMillis();
    return new JsonObject()
        .with("name", node.name())
        .with("self", node.name().equals(state.status().node()))
        .with("expected", node.expected())
        .with("member", member != null)
        .with("state", node.state())
        .with("draining", member != null && member.draining())
        .with("excluded", node.isExcluded())
        .with("lastHeardMillis", heard == MembershipStatus.NEVER ? null : heard)
        .with("key", node.key())
        .with("owned", state.ips().ownedBy(node.name()))
        .with("usableLinks", member == null ? List.of() : member.usableLinks())
        .with("reports", node.reports())
        .with("report", report == null ? null : report(report, state));
  }

  private static JsonObject report(PeerReport report, ClusterState state) {
    JsonTree fields = report.fields();
    long ageMillis =
        Math.max(0, state.status().atNanos() - report.receivedNanos()) / NANOS_PER_MILLI;
    JsonObject json = fields.json();
    json.keySet().removeAll(INTERNAL);
    return json.with("ageMillis", ageMillis)
        .with("clockOffsetMillis", report.clockOffsetMillis())
        .with(
            "uptimeMillis", fields.whole("timeMillis") - fields.whole("startedMillis") + ageMillis);
  }

  private static List<JsonObject> pools(ClusterState state) {
    for (ClusterState.Node node : state.nodes()) {
      PeerReport report = node.report();
      if (report != null && !report.fields().objects("pools").isEmpty()) {
        return report.fields().objects("pools").stream().map(JsonTree::json).toList();
      }
    }
    return List.of();
  }
}
