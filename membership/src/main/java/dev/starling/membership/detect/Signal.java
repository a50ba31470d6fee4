package dev.starling.membership.detect;

import dev.starling.membership.MemberId;

/** A message between detectors. A signal may be lost, delayed or duplicated without harm. */
public sealed interface Signal {
  /**
   * A heartbeat from an observer to its subject.
   *
   * @param number rises with each heartbeat; the {@link Ack} returns it
   * @param lastAck the highest number that the observer has seen acknowledged by this subject, or
   *     0. The subject's lease rests on it
   * @param accusing whether an alert of this observer about this subject may still count
   * @param answered the number of the receiver's heartbeat that this one acknowledges, or 0
   * @param patient whether the acknowledgement may wait for the receiver's next heartbeat
   * @param strained whether the sender requests a longer timeout for itself
   */
  record Probe(
      long number, long lastAck, boolean accusing, long answered, boolean patient, boolean strained)
      implements Signal {}

  /** Acknowledges the heartbeat {@code number}. */
  record Ack(long number) implements Signal {}

  /** The sender has had no acknowledgement from {@code subject} for the timeout. */
  record Alert(MemberId subject) implements Signal {}

  /** The sender withdraws its alert about {@code subject}. */
  record Clear(MemberId subject) implements Signal {}

  /** A crash hint: the host of {@code subject} has reported its cluster port closed. */
  record Hint(MemberId subject) implements Signal {}

  /** A {@link Probe} or an {@link Ack} that carries the evidence for quorum leases. */
  record Relay(Signal heartbeat, Sightings sightings) implements Signal {}

  /**
   * An observer has installed a view without {@code subject}, and will not renew its lease again.
   *
   * @param view the sequence number of that view
   * @param silentNanos how long ago the observer last heard the subject
   */
  record Dropped(MemberId subject, long view, long silentNanos) implements Signal {}
}
