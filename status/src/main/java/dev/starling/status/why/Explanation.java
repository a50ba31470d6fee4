package dev.starling.status.why;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code /api/why}.
 *
 * @param unconfirmed whether the speaker of {@code node} cannot tell
 * @param unanswered the members that gave no answer
 */
public record Explanation(
    String query,
    String node,
    boolean found,
    boolean announced,
    boolean unconfirmed,
    String summary,
    List<String> sentences,
    List<String> remedies,
    List<String> near,
    List<String> unanswered,
    List<Ip> ips) {

  public record Ip(
      String ip,
      String service,
      boolean announced,
      boolean unconfirmed,
      @Nullable String owner,
      List<String> answering,
      List<String> routedBy,
      List<String> sentences,
      List<String> remedies,
      List<Node> nodes) {}

  /** The part that one node plays for an IP. Only a candidate has a rank. */
  public record Node(String node, @Nullable Integer rank, String reason, String text) {}
}
