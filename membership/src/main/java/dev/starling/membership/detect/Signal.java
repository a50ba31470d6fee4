package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import org.jetbrains.annotations.ApiStatus.Internal;

/** What detectors say to one another. Lost, late and doubled signals do no harm. */
public sealed interface Signal {
  /**
   * An observer asks its subject for a sign of life.
   *
   * @param number to be returned in the {@link Ack}; rises with each probe
   * @param lastAck the highest number that the observer has seen acknowledged by this subject, or
   *     0: what the subject's lease rests on
   * @param accusing whether an alert of this observer on this subject may still be counted
   * @param answered the number of the receiver's own probe that this answers as an {@link Ack}
   *     would, or 0
   * @param patient whether the answer may come with the receiver's next probe
   * @param strained whether the observer itself is to be given more time for its answers
   */
  record Probe(
      long number, long lastAck, boolean accusing, long answered, boolean patient, boolean strained)
      implements Signal {}

  /** The subject's answer to the probe {@code number}. */
  record Ack(long number) implements Signal {}

  /** An observer has heard nothing of {@code subject} for the timeout. */
  record Alert(MemberId subject) implements Signal {}

  /** The observer's alert on {@code subject} is over. */
  record Clear(MemberId subject) implements Signal {}

  /** The kernel of {@code subject}'s host says that nobody listens there any more. */
  record Hint(MemberId subject) implements Signal {}

  /**
   * The sender has the host probe switched on. Speakers that do not know this signal ignore it.
   *
   * @param reply whether this answers an offer, and needs no answer itself
   */
  @Internal
  record HostOffer(boolean reply) implements Signal {}

  /**
   * An observer has had no reply from the kernel of {@code subject}: the others are to probe it.
   */
  @Internal
  record HostCall(MemberId subject) implements Signal {}

  /** The kernel of {@code subject} has left several probes of an observer unanswered. */
  @Internal
  record HostReport(MemberId subject) implements Signal {}

  /** A {@link Probe} or an {@link Ack} that carries the evidence for quorum leases. */
  @Internal
  record Relay(Signal heartbeat, Sightings sightings) implements Signal {}

  /**
   * An observer has installed a view without {@code subject}, and never confirms its lease again.
   *
   * @param view the sequence number of that view
   * @param silentNanos how long ago it last heard the subject
   */
  @Internal
  record Dropped(MemberId subject, long view, long silentNanos) implements Signal {}
}
