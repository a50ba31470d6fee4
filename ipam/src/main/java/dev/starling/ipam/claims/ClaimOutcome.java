package dev.starling.ipam.claims;

import dev.starling.election.ServiceIp;

/** How an operation of several requests ended. */
public sealed interface ClaimOutcome {
  record Succeeded() implements ClaimOutcome {}

  /** Another writer was first, or the cache was stale. The decision is to be made again. */
  record Overtaken() implements ClaimOutcome {}

  /** A Service that cannot share holds the IP, or may be about to. */
  record Occupied(ServiceIp ip) implements ClaimOutcome {}

  record Failed(Reply.Failed failure) implements ClaimOutcome {}

  /** Returns the outcome of a write. */
  static ClaimOutcome of(Reply reply) {
    return switch (reply) {
      case Reply.Done _, Reply.Found _ -> new Succeeded();
      case Reply.Failed failure -> new Failed(failure);
      default -> new Overtaken();
    };
  }
}
