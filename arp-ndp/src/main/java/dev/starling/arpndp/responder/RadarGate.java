package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;

/**
 * Deduplicates and rate-limits callbacks, as {@link Radar} specifies. Not thread-safe; allocates
 * only for the reports that it passes on.
 */
final class RadarGate {
  /** Hash slots, sized for the claims that are reported within one quiet time. */
  private static final int PLACES = 1 << 12;

  private static final int WITNESSES = 1 << 6;

  /** Fits the replies to 500 requests, each with the maximum number of claimants. */
  private static final int ANSWERS_AT_ONCE = 500 * Radar.CLAIMANTS_MAX;

  private final Radar radar;
  private final TokenBucket owned = bound(Radar.TOLD_PER_SECOND);
  private final TokenBucket others = bound(Radar.TOLD_PER_SECOND);
  private final TokenBucket answers = bound(ANSWERS_AT_ONCE);
  private final TokenBucket witnessAnswers = bound(Radar.TOLD_PER_SECOND);
  private final QuietTimes claims = new QuietTimes(PLACES);

  /** Separate from the claims, because a witness may be a service IP of another speaker. */
  private final QuietTimes witnesses = new QuietTimes(WITNESSES);

  RadarGate(Radar radar) {
    this.radar = radar;
  }

  private static TokenBucket bound(int atOnce) {
    return new TokenBucket(Radar.TOLD_PER_SECOND, atOnce);
  }

  void foreignClaim(InetAddress ip, boolean isOwned, long mac, Statement statement, long nowNanos) {
    boolean states = statement != Statement.NONE;
    long claimant = states ? mac : QuietTimes.NOBODY;
    TokenBucket ofClaims = isOwned ? owned : others;
    TokenBucket bucket = statement == Statement.TO_US ? answers : ofClaims;
    if (passes(claims, ip, claimant, bucket, nowNanos)) {
      radar.foreignClaim(ip, new MacAddress(mac), states);
    }
  }

  void witnessHeard(InetAddress witness, long nowNanos) {
    if (passes(witnesses, witness, QuietTimes.NOBODY, witnessAnswers, nowNanos)) {
      radar.witnessHeard(witness);
    }
  }

  private boolean passes(
      QuietTimes quiet, InetAddress about, long claimant, TokenBucket bucket, long nowNanos) {
    boolean told = !quiet.isQuiet(about, claimant, nowNanos) && bucket.take(nowNanos);
    if (told) {
      quiet.begin(about, claimant, nowNanos);
    }
    return told;
  }
}
