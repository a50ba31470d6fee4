package dev.starling.speaker.status.node;

import dev.starling.speaker.status.json.Json;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the setting {@code connections} does at the moment.
 *
 * @param drains this node's first, then by IP
 */
public record ConnectionsStatus(List<Drain> drains) {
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
      String ip, String node, boolean absent, @Json.Inline @Nullable Progress progress) {}

  /** The {@code open} connections are null before the first count. */
  public record Progress(String service, @Nullable Integer open, long remainingMillis) {}
}
