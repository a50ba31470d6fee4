package dev.starling.speaker.serve.http;

/** A read-only HTTP route. It is called on the server's threads, several at once. */
@FunctionalInterface
public interface Route {
  /**
   * Answers within a second.
   *
   * @throws BadRequest if the query is wrong
   */
  Reply answer(Query query);
}
