package dev.starling.status.node;

import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.connections.ring.ConnectionStatus.Coverage;
import dev.starling.core.json.JsonField;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the setting {@code connections} does at the moment.
 *
 * @param drains this node's first, then by IP
 * @param reset null until this node sends or receives a list
 * @param paths the tests of a move to each peer; empty unless an IP has {@code connections.drain}
 * @param coverage null unless an IP has {@code connections.drain}
 */
public record ConnectionsStatus(
    List<Drain> drains,
    @JsonField.OmitNull @Nullable Reset reset,
    @JsonField.OmitNull @Nullable Coverage coverage,
    @JsonField.OmitEmpty List<PathStatus.Path> paths) {
  /** Returns the drains of this node. */
  public List<Progress> own() {
    return drains.stream().map(Drain::progress).filter(Objects::nonNull).toList();
  }

  /**
   * A node that has lost an IP, and serves its open connections.
   *
   * @param absent whether the host does so without a speaker
   * @param progress null for another node
   */
  public record Drain(
      String ip, String node, boolean absent, @JsonField.Inline @Nullable Progress progress) {}

  /** The {@code open} connections are null before the first count. */
  public record Progress(String service, @Nullable Integer open, long remainingMillis) {}

  /**
   * Counts of connections.
   *
   * @param listed in this node's own list
   * @param replicated in the lists that this node keeps for others
   * @param overflow missing from either for want of room
   * @param woken whose clients this speaker has prompted since its start
   * @param unanswered of those, the ones to a dead node whose clients did not answer
   */
  public record Reset(int listed, int replicated, int overflow, long woken, long unanswered) {}
}
