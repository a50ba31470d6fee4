package dev.starling.kube.watch;

import java.util.List;
import java.util.SortedMap;

/**
 * How well a {@link KubeSource} knows the cluster. The status and the metrics show it, and {@code
 * SnapshotFallback} decides by it whether to start from the cache file.
 *
 * @param synced whether every kind has been listed, so that snapshots are published
 * @param snapshots the number of published snapshots
 * @param requests the number of requests by verb, from all users of the connection
 */
public record KubeStatus(
    boolean synced, long snapshots, List<KindStatus> kinds, SortedMap<String, Long> requests) {
  public KubeStatus {
    kinds = List.copyOf(kinds);
  }

  /** Whether every kind that the API server serves has an open watch. */
  public boolean connected() {
    return kinds.stream()
        .allMatch(
            kind ->
                kind.state() == KindStatus.State.WATCHING
                    || kind.state() == KindStatus.State.ABSENT);
  }
}
