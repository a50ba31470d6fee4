package dev.starling.speaker.serve.http;

import dev.starling.speaker.status.json.Json;
import dev.starling.speaker.status.node.NodeStatus;
import java.util.function.Supplier;

/** The sources of one speaker's own pages, under the rules of {@link HttpSources}. */
public record NodePages(
    Supplier<Health> health,
    Supplier<Health> readiness,
    Supplier<Reply.Body> status,
    Supplier<String> metrics) {

  public static NodePages of(HttpSources sources) {
    Supplier<Reply.Body> status =
        () -> {
          StatusReport report = sources.status().get();
          return out -> StatusJson.write(report, out);
        };
    return new NodePages(sources.health(), sources.readiness(), status, sources.metrics());
  }

  /** Returns the body of {@code /status}. */
  public static Reply.Body body(NodeStatus status) {
    return out -> {
      Json.write(status, out);
      out.write('\n');
    };
  }
}
