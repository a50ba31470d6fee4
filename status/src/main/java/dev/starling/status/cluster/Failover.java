package dev.starling.status.cluster;

import dev.starling.status.json.Json;
import dev.starling.status.node.NodeStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A failover in the history that the members share. Its {@code id} is unique in the cluster. */
public record Failover(String id, @Json.Inline Course course, long agoMillis) {

  boolean hasMoved() {
    return !course.to().isEmpty();
  }

  /** What the node that took over has recorded. {@code to} is empty if the IPs have stayed. */
  public record Course(
      String cause,
      String from,
      String to,
      String epoch,
      List<String> ips,
      int ipCount,
      List<String> services,
      @Nullable Double totalMillis,
      List<NodeStatus.Phase> phases) {}
}
