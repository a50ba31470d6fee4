package dev.starling.kube.plan;

import dev.starling.kube.model.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that can be planned from. A Pod list without any speaker is treated as a failed list,
 * because it would make every speaker drain; the last known speakers stay in force then.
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
