package dev.starling.core.cluster.nodes;

import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;

/**
 * One run of a peer's speaker, while it is a member: how far it has settled, and whether it is
 * heard. {@link NodeRecords} tells it what happens, and {@code HeadStart} reads it.
 *
 * <p>Suppose that a view drops the owner n1. If n1's host fell silent together with its speaker, n1
 * is dead, and n2 must claim at once. If only its speaker was silent, or this speaker may itself
 * have been deaf, n1 may still serve, and its IPs should wait a moment for it. The view does not
 * say which; this record has the history that does. Without it either each power cut would cost
 * that wait, or a short disturbance would move the IPs of a healthy owner. See {@code
 * LastOwnerSimTest} and the script {@code late-view-of-a-deaf-standby}.
 */
public final class SpeakerRecord {
  /** How far it has come towards being a candidate. */
  private enum State {
    /** It has joined, and has not settled yet. */
    STARTING,
    /** The latest view is a merge, and no description has shown its state since. */
    MERGED,
    PRESENT,
    /** It has been a candidate or has merged, and describes itself as unsettled. */
    RESETTLING
  }

  /** A member can fall silent in any state. */
  public enum Contact {
    HEARD,
    /** Its speaker is silent, and its host answers. */
    STALLED,
    /** Its speaker has also answered on the segment. */
    ANSWERING,
    /** Its host has answered and then fallen silent, so the fault may be on this side. */
    HOST_SILENT
  }

  public final MemberId member;

  private State state = State.STARTING;

  /** Whether the latest view has merged it in, and this speaker has not been cut off since. */
  private boolean justMerged;

  private Contact contact = Contact.HEARD;

  /** When it was last heard. Valid unless it is {@link Contact#HEARD}. */
  private long silentSinceNanos;

  /** When a silent member counts as heard, because the detector has stopped watching it. */
  private long assumedBackNanos = Instants.NEVER;

  /** When it was last heard, if its latest silence has not proved to be a stall. */
  private long missingSinceNanos = Instants.NEVER;

  /** When its last stall ended, until this speaker has heard all members again. */
  private long resumedNanos = Instants.NEVER;

  /** Whether a heartbeat has ended its latest silence, in this view. */
  private boolean heardAgain;

  boolean suspected;

  SpeakerRecord(MemberId member) {
    this.member = member;
  }

  /** A view has it as a member. {@code ownGroup} means this speaker's side of a merge. */
  public void viewInstalled(boolean merge, boolean joins, boolean ownGroup) {
    heardAgain = false;
    justMerged = merge && (joins || !ownGroup);
    state = merge ? State.MERGED : joins ? State.STARTING : state;
  }

  /** Follows its description, and returns whether it has settled or begun to settle again. */
  public boolean described(boolean settled) {
    State before = state;
    if (settled) {
      state = State.PRESENT;
    } else if (state == State.PRESENT || state == State.MERGED) {
      state = State.RESETTLING;
    }
    return state != before;
  }

  /** This speaker is cut off, so the member's knowledge from the last merge is out of date. */
  public void observerCutOff() {
    justMerged = false;
  }

  /** This speaker has heard all members, so the earlier stall explains no later view. */
  public void forgetStall() {
    resumedNanos = Instants.NEVER;
  }

  /** Its speaker has answered for an IP on the segment. */
  void answered() {
    contact = isSilent() ? Contact.ANSWERING : contact;
  }

  /** Ends a silence that the detector has stopped watching, and returns when that is next due. */
  public long expire(long nowNanos) {
    if (Instants.hasCome(assumedBackNanos, nowNanos)) {
      endSilence();
    }
    return assumedBackNanos;
  }

  /** Whether this speaker has itself missed its heartbeats for about one timeout. */
  public boolean isTimingOut(long timeoutNanos, long nowNanos) {
    long silentNanos = missingSinceNanos == Instants.NEVER ? 0 : nowNanos - missingSinceNanos;
    return silentNanos > 2 * timeoutNanos / 3 && silentNanos < 2 * timeoutNanos;
  }

  /** Whether neither its speaker nor its host is known to answer. */
  public boolean isMissing() {
    return missingSinceNanos != Instants.NEVER;
  }

  public boolean isSilent() {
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

  /** Whether it is silent, or has been so lately that it may have evicted its peers for that. */
  public boolean mayHaveBeenDeaf(long nowNanos) {
    return isSilent()
        || (resumedNanos != Instants.NEVER && nowNanos - resumedNanos <= Delays.REJOIN_NANOS);
  }

  public Contact contact() {
    return contact;
  }

  public boolean isSuspected() {
    return suspected;
  }

  public boolean hasJustMerged() {
    return justMerged;
  }

  public boolean isHeardAgain() {
    return heardAgain;
  }

  public long silentSinceNanos() {
    return silentSinceNanos;
  }
}
