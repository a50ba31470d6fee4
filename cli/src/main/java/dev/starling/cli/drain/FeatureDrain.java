package dev.starling.cli.drain;

import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.IpPage;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What an optional feature adds to the wait and to the result of a drain or an undrain. */
public interface FeatureDrain {
  /** The part of a feature that a drain does not concern. */
  FeatureDrain NONE = new FeatureDrain() {};

  /** The IPs by their text, before the change and at the last poll. */
  record Change(String node, Map<String, Announcers> before, Map<String, Announcers> now) {}

  /**
   * How far the feature's part of the move is.
   *
   * @param obstacle a clause on what the command still waits for; null if this part is done
   * @param summary sentences for the result's first line; none if the feature has moved nothing
   */
  record Progress(@Nullable String obstacle, List<String> summary, List<String> notes) {
    static final Progress NONE = new Progress(/* obstacle= */ null, List.of(), List.of());
  }

  /** Whether the node serves clients of IPs that it need not own or route. */
  default boolean servesForOthers(ClusterStatus.Node node) {
    return false;
  }

  /**
   * Returns what {@link Announcers#features} keeps of the node's part in an IP, or null. The
   * command keeps that for each of thousands of IPs, so it must be small.
   */
  default @Nullable Record partIn(IpPage.Ip ip, String node) {
    return null;
  }

  default Progress ofDrain(Change change) {
    return Progress.NONE;
  }

  default Progress ofUndrain(Change change) {
    return Progress.NONE;
  }

  /** Returns sentences on when a node that was drained gets IPs again. */
  default List<String> returnOfIps(ClusterStatus cluster, String node) {
    return List.of();
  }
}
