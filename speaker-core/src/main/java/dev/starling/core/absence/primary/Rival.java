package dev.starling.core.absence.primary;

import dev.starling.core.Silence;
import dev.starling.core.ownership.placement.Takeover;
import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/**
 * What this speaker knows of another host that may be a primary. Immutable.
 *
 * @param declared its last declaration
 * @param unknown whether it is a member that has yet to declare its roles
 * @param silentNanos the longest delay that has passed since its presence changed, or else 0
 * @param outvotedNanos the same, but only for the time in which this side could promote
 */
record Rival(
    String node,
    Presence presence,
    Declaration declared,
    boolean unknown,
    long silentNanos,
    long outvotedNanos) {
  /** Where the host's speaker is. */
  enum Presence {
    SETTLED,
    SETTLING,
    /** It has drained and left, so it promotes nothing. */
    STOPPED,
    /** It may be cut off, and act on its own. */
    MISSING;

    boolean isMember() {
      return this == SETTLED || this == SETTLING;
    }
  }

  /** Returns why this host keeps another from claiming the IP, or null. */
  @Nullable Silence objection(ServiceIp ip, Takeover takeover) {
    boolean has = declared.has(ip);
    long waitedNanos = takeover.promotes() ? outvotedNanos : silentNanos;
    boolean early = waitedNanos < Math.max(takeover.delayNanos(), declared.delayNanos(ip));
    Silence demotion =
        declared.isUndemoted(ip) ? Silence.DEMOTION_FAILED : Silence.AWAITING_DEMOTION;
    return switch (presence) {
      case SETTLED, SETTLING -> {
        if (has && takeover.isOrdered()) {
          yield demotion;
        }
        if (has && presence == Presence.SETTLING) {
          yield Silence.AWAITING_OWNER;
        }
        yield unknown && early && takeover.promotes() ? Silence.AWAITING_DEMOTION : null;
      }
      case STOPPED -> has && early && takeover.isOrdered() ? demotion : null;
      case MISSING -> {
        if (!early || !(has || takeover.promotes())) {
          yield null;
        }
        yield declared.isUndemoted(ip) ? demotion : Silence.AWAITING_OWNER;
      }
    };
  }
}
