package dev.starling.speaker.cli.drain;

import dev.starling.speaker.cli.Failure;
import dev.starling.speaker.cli.client.SpeakerClient;
import dev.starling.speaker.status.json.JsonTree;
import java.util.List;
import java.util.stream.Stream;

/** One node's entry in {@code /api/cluster}. A speaker of an older release sends no report. */
record NodeState(JsonTree entry) {
  static NodeState read(SpeakerClient client, String node) {
    return client.read(client.get("/api/cluster")).objects("nodes").stream()
        .filter(each -> each.text("name").equals(node))
        .map(NodeState::new)
        .findFirst()
        .orElseThrow(
            () -> new Failure("the speaker at " + client.address() + " knows no node " + node));
  }

  boolean isMember() {
    return entry.flag("member");
  }

  boolean isDraining() {
    return entry.flag("draining") || state().equals("DRAINING");
  }

  String state() {
    return entry.has("report") ? report().text("state") : entry.text("state");
  }

  /** Returns the reasons of the drain, from a text such as "drain: true, CORDONED; drained". */
  List<String> drainReasons() {
    if (!report().text("state").equals("DRAINING")) {
      return List.of();
    }
    return Stream.of(report().text("why").split(";", 2)[0].split(", ", -1)).toList();
  }

  /** Whether a report is due and has not come. The node's routes are then unknown. */
  boolean lacksReport() {
    return isMember() && entry.flag("reports") && !entry.has("report");
  }

  boolean isHandingOver() {
    return report().text("why").endsWith("; handing over");
  }

  /** Whether the node's own election gives it as many IPs as that of the speaker that answered. */
  boolean agreesOnOwned() {
    return !entry.has("report") || report().whole("owned") == entry.whole("owned");
  }

  long routes() {
    return report().object("bgp").whole("routes");
  }

  long sessionsUp() {
    return report().object("bgp").whole("establishedCount");
  }

  long sessionsDown() {
    return report().object("bgp").whole("sessionCount") - sessionsUp();
  }

  private JsonTree report() {
    return entry.object("report");
  }
}
