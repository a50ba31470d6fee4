package dev.starling.kube.watch;

import dev.starling.kube.client.json.ApiStatus;
import org.jspecify.annotations.Nullable;

/**
 * How well one kind is known. A {@link Reflector} reports it. The status and the metrics show it,
 * so that an operator can tell a quiet cluster from a lost watch. The allocator also reads it,
 * because it must not assign an IP from objects that are stale or incomplete.
 *
 * @param name the resource name, as in RBAC rules
 * @param objects the number of cached objects
 * @param dropped how often an object was omitted, because it did not fit or was unreadable
 * @param leftOut the number of objects that are omitted now, capped at 2000
 * @param sinceMillis the Unix time of the last change of state
 * @param lists the number of complete lists, not of pages
 * @param watches the number of watches started
 * @param lastError one line, or null if there was none yet
 * @param answered whether that error is a refusal (4xx) or an implausible answer of the server
 */
public record KindStatus(
    String name,
    State state,
    int objects,
    long dropped,
    int leftOut,
    long sinceMillis,
    long lists,
    long watches,
    @Nullable String lastError,
    boolean answered) {
  /** Whether the kind is not known at present because the speaker lacks the right to watch it. */
  public boolean isForbidden() {
    return (state == State.STARTING || state == State.LOST)
        && lastError != null
        && ApiStatus.lacksRight(lastError);
  }

  public enum State {
    /** Not listed yet. */
    STARTING,
    /** The watch is open. */
    WATCHING,
    /** The list or watch is failing; the cached objects stay in use. */
    LOST,
    /** The API server does not serve the resource; the list is retried periodically. */
    ABSENT
  }
}
