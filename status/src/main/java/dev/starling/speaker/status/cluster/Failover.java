package dev.starling.speaker.status.cluster;

import dev.starling.speaker.status.json.Json;
import dev.starling.speaker.status.node.NodeStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A failover in the history that the members share. Its {@code id} is unique in the cluster. */
public record Failover(String id, @Json.Inline Course course, long agoMillis) {

  /** What the node that took over has recorded. */
  public record Course(
      String cause,
      String from,
      String to,
      String epoch,
      List<String> ips,
      int ipCount,
      @Nullable Double totalMillis,
      List<NodeStatus.Phase> phases) {}
}
