package dev.starling.core.absence.primary;

import dev.starling.membership.MemberId;

/**
 * The source of the <i>tokens</i>, the random numbers that mark each bid for a promotion.
 *
 * <p>A vote names the token, so an old vote does not count for a new bid. A primary that is cut off
 * also confirms its demotion by revealing its token in an unencrypted echo. If the next token could
 * be guessed from that, anybody on the segment could forge the next confirmation, and a second
 * primary would be promoted. So each token is the SHA-256 of a secret and a counter. The core may
 * not draw random numbers itself, and gets the secret from the daemon.
 */
final class Tokens {
  private long secret;
  private long count;
  private long current;

  void seed(long random) {
    secret = random;
    current = 0;
  }

  /** Returns the token of the next bid, which is never 0. The bids of one step share it. */
  long current() {
    while (current == 0) {
      current = MemberId.hash(secret + "/" + ++count);
    }
    return current;
  }

  /** Makes the next bid get a new token, because a bid has used this one. */
  void discard() {
    current = 0;
  }
}
