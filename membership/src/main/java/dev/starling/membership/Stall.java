package dev.starling.membership;

import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * A change in the silence of an observed member.
 *
 * @param silentNanos how long its speaker has been silent
 */
@Internal
public record Stall(MemberId member, Phase phase, long silentNanos) {
  /** What the observer has found. */
  public enum Phase {
    /** A heartbeat is late, and the host answers no echo request: probe it on the service links. */
    LATE,
    /** The speaker has been silent for the timeout, and its kernel answers. */
    STALLED,
    /** The speaker has answered. */
    RESUMED,
    /** The grace has passed. */
    EXPIRED,
    /** The kernel has been silent for the timeout. */
    HOST_SILENT,
    /** The grace was revoked, or this member has stopped observing that one. */
    REVOKED
  }
}
