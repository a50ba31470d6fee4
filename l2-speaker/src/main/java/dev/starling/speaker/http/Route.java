package dev.starling.speaker.http;

import org.jetbrains.annotations.ApiStatus.Internal;

/** A read-only HTTP route. It is called on the server's threads, several at once. */
@Internal
@FunctionalInterface
public interface Route {
  /**
   * Answers within a second.
   *
   * @throws BadRequest if the query is wrong
   */
  Reply answer(Query query);
}
