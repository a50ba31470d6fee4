package dev.starling.speaker.serve.http;

/** A read-only HTTP route. It is called on the server's threads, several at once. */
@FunctionalInterface
public interface HttpRoute {
  /**
   * Answers within a second.
   *
   * @throws BadRequest if the query is wrong
   */
  HttpReply answer(Query query);
}
