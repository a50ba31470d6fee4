package dev.starling.kube.write.rules;

import dev.starling.core.step.time.Instants;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the leader writes a new cluster key into the Secret, for the rotation on a schedule.
 * Without it, a key would stay until an operator replaced it.
 *
 * <p>The key must be old enough, and the last rotation must be over. Suppose that n3 has not
 * received the Secret's key, so n1 and n2 still accept its old one. A further rotation would retire
 * no key, and would leave n3 further behind. So every member must have the key, and the leader, the
 * members' keys and the Secret must not have changed for a minute.
 *
 * <p>A partition may have two leaders. The write is conditional on the Secret's resource version,
 * so only one of them succeeds. {@code KeyRotationTest} has each condition, and {@code
 * KeyRotationSimTest} runs ten days with two leaders at times.
 */
public final class KeyRotation {
  /** The Secret's annotation with the time of the last rotation, in RFC 3339 format. */
  public static final String ROTATED_AT = "starling.dev/rotated-at";

  /**
   * The shortest time between rotations. Each Pod's mounted copy of the Secret must receive a key
   * before the next rotation.
   */
  public static final Duration PERIOD_MIN = Duration.ofMinutes(10);

  private static final long QUIET_MILLIS = 60_000;

  private final Duration period;
  private @Nullable KeySecret secret;
  private boolean leader;
  private boolean settled;
  private long quietSinceNanos;
  private @Nullable String triedVersion;

  /** Whether a rotation is due, or why it is not. */
  public enum Verdict {
    /** A new key is due. */
    ROTATE("due"),
    /** The Secret does not exist, or has not been read yet. */
    NO_SECRET("no-secret"),
    /** This speaker is not the leader. */
    NOT_LEADER("not-leader"),
    /** A member lacks the Secret's key, or has a newer one. */
    UNDER_WAY("under-way"),
    /** The leader, the members' keys or the Secret changed within the last minute. */
    UNQUIET("unquiet"),
    /** The key is younger than the period. */
    NOT_DUE("not-due"),
    /** This speaker has tried to replace this version of the Secret, and has seen no newer one. */
    WRITTEN("written");

    private final String text;

    Verdict(String text) {
      this.text = text;
    }

    /** Returns the value for the status. */
    public String text() {
      return text;
    }
  }

  /**
   * Creates the state of a speaker that has not read the Secret.
   *
   * @param period the age at which a key is replaced; raised to {@link #PERIOD_MIN} if shorter
   */
  public KeyRotation(Duration period, long nowNanos) {
    this.period = period.compareTo(PERIOD_MIN) < 0 ? PERIOD_MIN : period;
    quietSinceNanos = nowNanos;
  }

  /** Records the Secret's current state; null if it does not exist. */
  void secret(@Nullable KeySecret next, long nowNanos) {
    if (secret == null
        || next == null
        || !secret.resourceVersion().equals(next.resourceVersion())) {
      quietSinceNanos = nowNanos;
    }
    secret = next;
  }

  void leader(boolean next, long nowNanos) {
    if (leader != next) {
      leader = next;
      quietSinceNanos = nowNanos;
    }
  }

  /** Records whether the Secret's key is the newest key of every member. */
  void settled(boolean next, long nowNanos) {
    if (settled != next) {
      settled = next;
      quietSinceNanos = nowNanos;
    }
  }

  /** Records that a write on this version was answered, so that it is not repeated. */
  void tried(String resourceVersion) {
    triedVersion = resourceVersion;
  }

  /** Returns the Secret's version if a new key is due now, otherwise null. */
  @Nullable String dueVersion(Instant wall, long nowNanos) {
    return secret != null && verdict(wall, nowNanos) == Verdict.ROTATE
        ? secret.resourceVersion()
        : null;
  }

  /**
   * Returns whether a rotation is due, or why not. The key's age is measured against {@code wall},
   * because the Secret's timestamps are wall-clock times.
   */
  Verdict verdict(Instant wall, long nowNanos) {
    if (secret == null) {
      return Verdict.NO_SECRET;
    }
    if (!leader) {
      return Verdict.NOT_LEADER;
    }
    if (!settled) {
      return Verdict.UNDER_WAY;
    }
    if (Duration.between(lastRotation(secret, wall), wall).compareTo(period) < 0) {
      return Verdict.NOT_DUE;
    }
    if (secret.resourceVersion().equals(triedVersion)) {
      return Verdict.WRITTEN;
    }
    return Instants.millisBetween(quietSinceNanos, nowNanos) < QUIET_MILLIS
        ? Verdict.UNQUIET
        : Verdict.ROTATE;
  }

  /**
   * Returns the time of the last rotation. Falls back to the Secret's creation if the annotation is
   * missing, malformed, or more than {@link #PERIOD_MIN} in the future.
   */
  private static Instant lastRotation(KeySecret secret, Instant wall) {
    String text = secret.rotatedAt();
    if (text != null) {
      try {
        Instant rotatedAt = Instant.parse(text);
        if (!rotatedAt.isAfter(wall.plus(PERIOD_MIN))) {
          return rotatedAt;
        }
      } catch (DateTimeException e) {
        return secret.createdAt();
      }
    }
    return secret.createdAt();
  }
}
