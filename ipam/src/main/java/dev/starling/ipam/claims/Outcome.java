package dev.starling.ipam.claims;

import dev.starling.election.ServiceIp;

/** How an operation of several requests ended. */
public sealed interface Outcome {
  record Succeeded() implements Outcome {}

  /** Another writer was first, or the cache was stale. The decision is to be made again. */
  record Overtaken() implements Outcome {}

  /** A Service that cannot share holds the IP, or may be about to. */
  record Occupied(ServiceIp ip) implements Outcome {}

  record Failed(Reply.Failed failure) implements Outcome {}

  /** Returns the outcome of a write. */
  static Outcome of(Reply reply) {
    return switch (reply) {
      case Reply.Done _, Reply.Found _ -> new Succeeded();
      case Reply.Failed failure -> new Failed(failure);
      default -> new Overtaken();
    };
  }
}
