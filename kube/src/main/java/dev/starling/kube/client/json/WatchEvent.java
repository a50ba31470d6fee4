package dev.starling.kube.client.json;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * One event of a watch, the open response in which the API server reports each change of one kind.
 * {@code Reflector} applies the events to its store, which keeps the speaker's copy current without
 * another list.
 *
 * <p>A bookmark changes no object, but advances the version from which a closed watch resumes.
 * Without it the version of a quiet kind would expire, and the next watch would need a whole list.
 * An {@link Unknown} event may have been a change, so {@code Reflector} then lists again. See
 * {@code AnswersTest.theEventsOfAWatchComeOneAfterTheOther}.
 */
public sealed interface WatchEvent<T> {
  /** The object is new or has changed. */
  record Changed<T>(ApiObject<T> object) implements WatchEvent<T> {}

  /** The object was deleted; {@code object} is its last state. */
  record Deleted<T>(ApiObject<T> object) implements WatchEvent<T> {}

  /** The watch has delivered all changes up to this resource version. */
  record Bookmark<T>(String version) implements WatchEvent<T> {}

  /** An {@code ERROR} event, which ends the watch. */
  record Failed<T>(ApiStatus status) implements WatchEvent<T> {}

  /** An event of an unknown type, or with an object that has no name. */
  record Unknown<T>() implements WatchEvent<T> {}

  /**
   * Reads the next event, waiting for it; null at the end of the stream.
   *
   * @throws IOException if the stream breaks off or is no watch
   */
  static <T> @Nullable WatchEvent<T> read(JsonParser json, ObjectReader<T> reader)
      throws IOException {
    if (json.nextToken() == null) {
      return null;
    }
    if (!json.isExpectedStartObjectToken()) {
      throw new IOException("the response is not a stream of watch events");
    }
    EventReader<T> event = new EventReader<>(reader);
    JsonStream.object(json, event::field);
    return event.event();
  }
}
