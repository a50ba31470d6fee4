package dev.starling.membership;

/**
 * Reports that an observed member whose heartbeats are missing has entered {@code phase}.
 *
 * @param silentNanos how long its speaker has been silent
 */
public record Stall(MemberId member, Phase phase, long silentNanos) {
  /** What the observer has found. */
  public enum Phase {
    /** A heartbeat is late: probe the host on the service links. */
    LATE,
    /** The speaker has been silent for the timeout, and its kernel answers. */
    STALLED,
    /** The speaker has answered. */
    RESUMED,
    /** The grace has passed, and the kernel answers. */
    EXPIRED,
    /** The kernel does not answer, and the member is reported or has left the view. */
    HOST_SILENT,
    /** The kernel answers, but the grace was revoked or the observer has stopped observing it. */
    REVOKED
  }

  /** What this speaker has learned on its service links while a member's heartbeats are missing. */
  public enum Finding {
    /** The member's kernel has just answered ARP or NDP. */
    HOST_ANSWERS,
    /** The member's kernel has missed ARP or NDP probes, or cannot be probed in that way. */
    LINKS_SILENT,
    /** The grace would leave an IP unserved, and must end. */
    REVOKE,
    /** No witness has answered yet, so this host may be the one that is cut off. */
    WITNESS_SILENT,
    /** A witness has answered, or the links have lost their carrier. */
    WITNESS_CHECK_ENDED
  }
}
