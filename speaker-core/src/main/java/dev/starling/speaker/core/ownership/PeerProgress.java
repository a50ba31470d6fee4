package dev.starling.speaker.core.ownership;

import dev.starling.membership.Stall;
import dev.starling.speaker.core.time.Delays;
import dev.starling.speaker.core.time.Instants;

/**
 * What this speaker knows of one peer. {@link HeadStart} makes the transitions:
 *
 * <pre>
 * from             event                           to           reservation
 * outside          joins                           STARTING     STARTING
 * in the view      a merge                         MERGED
 * in the view      describes itself as settled     PRESENT      none remains
 * MERGED, PRESENT  describes itself as unsettled   RESETTLING   RESETTLING, ARRIVING
 * in the view      leaves, and a quorum remains    ABSENT       ABSENT, after a sign of life
 * in the view      leaves, and no quorum remains   UNCONFIRMED  the same
 * in the view      a merge omits it, unsuspected   LEFT_OUT     ABSENT
 * UNCONFIRMED      a quorum forms without it       ABSENT       ABSENT
 * </pre>
 */
final class PeerProgress {
  enum State {
    STARTING,
    MERGED,
    PRESENT,
    RESETTLING,
    UNCONFIRMED,
    LEFT_OUT,
    ABSENT
  }

  /** A member can fall silent in any state. */
  enum Contact {
    HEARD,
    /** Its speaker is silent, and its host answers. */
    STALLED,
    /** Its speaker has also answered on the segment. */
    ANSWERING,
    /** Its host has answered and then fallen silent, so the fault may be on this side. */
    HOST_SILENT
  }

  State state = State.ABSENT;
  Contact contact = Contact.HEARD;
  boolean suspected;

  /** Whether a heartbeat has ended its latest silence, in this view. */
  boolean heardAgain;

  /** Whether the latest view has merged it in, and this speaker has not been cut off since. */
  boolean justMerged;

  long silentSinceNanos;
  long resettlingNanos;

  /** When its fields arrived after it had begun to settle again. */
  long fieldsNanos = Instants.NEVER;

  long resumedNanos = Instants.NEVER;
  long heardOutsideNanos = Instants.NEVER;

  /** When a silent member counts as heard, because the detector has stopped watching it. */
  long assumedBackNanos = Instants.NEVER;

  /** When it was last heard, if its latest silence has not proved to be a stall. */
  private long missingSinceNanos = Instants.NEVER;

  /** Whether this speaker has itself missed its heartbeats for about one timeout. */
  boolean isTimingOut(long timeoutNanos, long nowNanos) {
    long silentNanos = missingSinceNanos == Instants.NEVER ? 0 : nowNanos - missingSinceNanos;
    return silentNanos > 2 * timeoutNanos / 3 && silentNanos < 2 * timeoutNanos;
  }

  /** Whether neither its speaker nor its host is known to answer. */
  boolean isMissing() {
    return missingSinceNanos != Instants.NEVER;
  }

  boolean isSilent() {
    return contact != Contact.HEARD;
  }

  void endSilence() {
    contact = Contact.HEARD;
    assumedBackNanos = Instants.NEVER;
  }

  void stallChanged(Stall stall, boolean crashed, long nowNanos) {
    Stall.Phase phase = stall.phase();
    heardAgain = phase == Stall.Phase.RESUMED;
    boolean missing = phase == Stall.Phase.LATE || phase == Stall.Phase.HOST_SILENT;
    missingSinceNanos = missing ? nowNanos - stall.silentNanos() : Instants.NEVER;
    if (phase == Stall.Phase.STALLED) {
      assumedBackNanos = Instants.NEVER;
      if (!crashed) {
        contact = isSilent() ? contact : Contact.STALLED;
        silentSinceNanos = nowNanos - stall.silentNanos();
      }
    } else if (isSilent() && phase == Stall.Phase.RESUMED) {
      resumedNanos = nowNanos;
      endSilence();
    } else if (isSilent() && phase != Stall.Phase.LATE) {
      contact = phase == Stall.Phase.HOST_SILENT ? Contact.HOST_SILENT : contact;
      assumedBackNanos = Instants.earlier(assumedBackNanos, nowNanos + Delays.REJOIN_NANOS);
    }
  }
}
