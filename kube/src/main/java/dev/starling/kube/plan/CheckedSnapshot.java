package dev.starling.kube.plan;

import dev.starling.kube.model.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that can be planned from, even if its list of speakers is empty.
 *
 * <p>Suppose that an edit changes the labels of the speakers' Pods, so that the selector matches
 * none. Each speaker would find that it has no Pod and drain, and every IP would fall silent at
 * once. But this speaker runs, so the list cannot be right, and the last known speakers stay in
 * force. {@code ClusterPlannerTest.aListWithoutAnySpeakerIsAFailedOne} shows that.
 *
 * @param speakersAreStale whether the speakers come from an earlier snapshot
 */
public record CheckedSnapshot(Snapshot snapshot, boolean speakersAreStale) {
  /** Checks {@code next} against the snapshot before it, which is null at the start. */
  public static CheckedSnapshot of(Snapshot next, @Nullable Snapshot before) {
    return before != null && before.hasSpeakers() && !next.hasSpeakers()
        ? new CheckedSnapshot(next.withSpeakersOf(before), true)
        : new CheckedSnapshot(next, false);
  }
}
