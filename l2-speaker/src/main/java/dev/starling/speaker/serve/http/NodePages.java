package dev.starling.speaker.serve.http;

import dev.starling.status.json.Json;
import dev.starling.status.node.NodeStatus;
import java.util.function.Supplier;

/**
 * The sources of one speaker's own pages. Several server threads call them at once, and they must
 * not block.
 *
 * @param health whether the loop and the captures make progress
 * @param readiness whether the speaker has settled
 * @param metrics in Prometheus' text format 0.0.4
 */
public record NodePages(
    Supplier<Health> health,
    Supplier<Health> readiness,
    Supplier<HttpReply.Body> status,
    Supplier<String> metrics) {

  /** Returns the body of {@code /status}. */
  public static HttpReply.Body body(NodeStatus status) {
    return out -> {
      Json.write(status, out);
      out.write('\n');
    };
  }
}
