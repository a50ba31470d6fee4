package dev.starling.status.why;

import dev.starling.core.json.JsonField;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one node knows about a subject. Other releases read it, so only add components.
 *
 * @param near similar names; null if there is a {@code match}
 */
public record NodeAnswer(
    @JsonField.OmitNull @Nullable List<String> near, @JsonField.Inline @Nullable Match match) {

  /** The services that the subject may mean, and the first of {@code ipCount} IPs. */
  public record Match(List<Service> services, int ipCount, List<IpFacts> ips) {}

  /** A service. On hosts it has only a name. */
  public record Service(
      String name,
      @JsonField.Inline @Nullable Plan plan,
      @JsonField.Inline @Nullable Finding finding,
      @JsonField.Inline @Nullable Allocator allocator) {}

  /**
   * Why the plan leaves a Service out, if it does. The answer to a peer names no nodes.
   *
   * @param cordoned the cordoned Nodes; null if there is none
   */
  public record Plan(
      String withheld,
      String detail,
      @Nullable Map<String, String> excluded,
      @JsonField.OmitNull @Nullable Kept kept,
      @JsonField.OmitNull @Nullable List<String> cordoned) {}

  /** Why a Service keeps a former pool or advertisement, and how to end that. */
  public record Kept(String message, String remedy) {}

  /** What the allocator reports on a Service. */
  public record Finding(@JsonField.Name("finding") String cause, String message) {}

  public record Allocator(boolean assigns, String waitingFor) {}
}
