package dev.starling.core.cluster;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Description;
import dev.starling.core.PeerMessage;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.Subnet;
import dev.starling.membership.MemberId;
import dev.starling.membership.ViewId;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * This speaker's <i>description</i>, which it broadcasts and all members elect by, and the part of
 * it that is in effect in its own election.
 *
 * <p>Suppose that n1's link returns, and n1 would win an IP that n2 serves. If n1 claimed it at
 * once, both would answer until n2 had read n1's description. So the order depends on the change:
 *
 * <ul>
 *   <li>A <i>loss</i>, such as a failed link, takes effect here at once, before the broadcast. The
 *       old owner thus stops before a peer starts.
 *   <li>A <i>gain</i>, such as a restored link, takes effect only after all peers have acknowledged
 *       it. A peer releases its IPs before it acknowledges.
 *   <li>A <i>drain</i> is make-before-break: this speaker answers until its successors have
 *       acknowledged, so that planned work leaves no gap.
 * </ul>
 *
 * <p>Both waits have a deadline, or one deaf peer would keep an IP without an owner. See {@code
 * LocalMemberStateTest}.
 */
public final class LocalMemberState {

  /**
   * The longest gap between two repetitions of a description. Repeating faster does not help a peer
   * that is behind with reading.
   */
  private static final long REPEAT_NANOS_MAX = 1_000_000_000L;

  /** The most repetitions of one description in one view. They take about ten seconds. */
  private static final int REPEATS_MAX = 12;

  private final SortedSet<MemberId> unacknowledged = new TreeSet<>();
  private Description wanted = Description.UNKNOWN;
  private Description effective = Description.UNKNOWN;
  private long sequence;

  /** When the wanted description takes effect without the missing acknowledgements. */
  private long barrierNanos = NEVER;

  private long repeatNanos = NEVER;
  private int repeats;
  private int missedAcks;
  private boolean sentEstablished;
  private SortedSet<MacAddress> sentMacs = new TreeSet<>();

  /** Returns the description that this speaker broadcasts. */
  public Description wanted() {
    return wanted;
  }

  /** Returns the part of the description that is in effect, which the local election uses. */
  public Description effective() {
    return effective;
  }

  long sequence() {
    return sequence;
  }

  /** Returns how many members have not acknowledged the last description. */
  public int unacknowledged() {
    return unacknowledged.size();
  }

  boolean isUnacknowledgedBy(MemberId member) {
    return unacknowledged.contains(member);
  }

  /**
   * Returns how many required acknowledgements were outstanding when the description took effect.
   * The count returns to 0 when all members have acknowledged.
   */
  public int missedAcks() {
    return missedAcks;
  }

  /**
   * Whether the description took effect by timeout, and a member has still not acknowledged it.
   * Always false during a drain.
   */
  public boolean isAckOverdue() {
    return missedAcks > 0 && !unacknowledged.isEmpty() && isInEffect() && !wanted.draining();
  }

  /** Whether this speaker has broadcast a drain that is not in effect yet. */
  public boolean isHandingOver() {
    return wanted.draining() && !effective.draining();
  }

  /** Whether all of the broadcast description is in effect. */
  boolean isInEffect() {
    return effective.equals(wanted);
  }

  /** Returns when the description must be repeated, or takes effect without acknowledgements. */
  public long deadlineNanos() {
    return Instants.earlier(barrierNanos, repeatNanos);
  }

  /** Counts a repetition that is due and schedules the next. Returns whether to send one now. */
  public boolean startRepeatIfDue(long nowNanos) {
    if (!Instants.hasCome(repeatNanos, nowNanos)) {
      return false;
    }
    long gapNanos = Math.min(Delays.REPEAT_NANOS << repeats, REPEAT_NANOS_MAX);
    repeats++;
    repeatNanos = repeats < REPEATS_MAX ? nowNanos + gapNanos : NEVER;
    return true;
  }

  /** Lets at least {@link Delays#REPEAT_NANOS} pass before the next repetition. */
  void postponeRepeat(long nowNanos) {
    if (repeatNanos != NEVER && repeatNanos - nowNanos < Delays.REPEAT_NANOS) {
      repeatNanos = nowNanos + Delays.REPEAT_NANOS;
    }
  }

  /** Sets the description, and returns whether it has changed and must be broadcast. */
  public boolean describe(Description next, Collection<MemberId> others, long nowNanos) {
    if (next.equals(wanted)) {
      return false;
    }
    // A cancelled drain is a gain, because a successor may have taken over already.
    boolean cancelled = wanted.draining() && !next.draining();
    wanted = next;
    SortedSet<String> kept = new TreeSet<>(effective.usableLinks());
    kept.retainAll(next.usableLinks());
    SortedSet<Subnet> lost = new TreeSet<>(effective.lastResortFor());
    lost.addAll(next.lastResortFor());
    effective =
        new Description(
            effective.settled() && next.settled(), effective.draining() || cancelled, kept, lost);
    restartAcknowledgements(others, nowNanos);
    return true;
  }

  /** Puts a drain into effect at once, without a wait for the successors. */
  public void skipHandover() {
    if (isHandingOver()) {
      effective = effective.withDraining(true);
    }
  }

  /**
   * Makes this speaker unsettled in its own election until its description takes effect again.
   * After a lost merge it must not claim before the other side has heard of it.
   */
  public void startOver() {
    effective = effective.withSettled(false);
  }

  /**
   * Starts a new sequence number, which all of {@code others} must acknowledge. The wait of a
   * description that is not in effect yet starts again.
   */
  public void restartAcknowledgements(Collection<MemberId> others, long nowNanos) {
    sequence++;
    unacknowledged.clear();
    unacknowledged.addAll(others);
    repeatNanos = unacknowledged.isEmpty() ? NEVER : nowNanos + Delays.REPEAT_NANOS;
    repeats = 0;
    long waitNanos = isHandingOver() ? Delays.DRAIN_NANOS : Delays.GAIN_NANOS;
    barrierNanos = isInEffect() ? NEVER : nowNanos + waitNanos;
  }

  /**
   * Builds the description message, and remembers the {@code established} flag and the MAC
   * addresses that it carries.
   */
  public PeerMessage.Described message(
      ViewId view, boolean established, SortedSet<MacAddress> macs) {
    sentEstablished = established;
    sentMacs = macs;
    return PeerMessage.Described.ofThisRelease(sequence, view, wanted, established, macs);
  }

  /**
   * Returns whether the MAC addresses have changed or {@code established} has become true since the
   * last message, and if so prepares a {@link #resend}.
   *
   * @param established whether the peers need to learn that the group has formed
   */
  public boolean updateAttributes(
      boolean established, SortedSet<MacAddress> macs, Collection<MemberId> others, long nowNanos) {
    if ((!established || sentEstablished) && macs.equals(sentMacs)) {
      return false;
    }
    resend(others, nowNanos);
    return true;
  }

  /** Requires new acknowledgements, but does not postpone when the description takes effect. */
  public void resend(Collection<MemberId> others, long nowNanos) {
    long endsNanos = barrierNanos;
    restartAcknowledgements(others, nowNanos);
    barrierNanos = Instants.earlier(barrierNanos, isInEffect() ? NEVER : endsNanos);
  }

  /** Records a member's acknowledgement. One for another description is ignored. */
  void acknowledged(MemberId member, long acknowledgedSequence) {
    if (acknowledgedSequence == sequence) {
      unacknowledged.remove(member);
      if (unacknowledged.isEmpty()) {
        repeatNanos = NEVER;
        missedAcks = 0;
      }
    }
  }

  /**
   * Puts the whole description into effect if all of {@code awaited} have acknowledged it, or the
   * wait has ended. Returns whether the effective description has changed.
   */
  public boolean applyIfAcknowledged(Collection<MemberId> awaited, long nowNanos) {
    if (isInEffect()) {
      barrierNanos = NEVER;
      return false;
    }
    SortedSet<MemberId> outstanding = new TreeSet<>(awaited);
    outstanding.retainAll(unacknowledged);
    missedAcks = outstanding.size();
    if (missedAcks > 0 && !Instants.hasCome(barrierNanos, nowNanos)) {
      return false;
    }
    effective = wanted;
    barrierNanos = NEVER;
    return true;
  }
}
