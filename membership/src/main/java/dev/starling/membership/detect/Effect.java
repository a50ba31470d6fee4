package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import java.util.Set;
import org.jetbrains.annotations.ApiStatus.Internal;

/** What a detector wants done. */
public sealed interface Effect {
  /** Send {@code signal} to {@code to}: unreliably, at once. */
  record Send(MemberId to, Signal signal) implements Effect {}

  /**
   * Tell the group's membership protocol that {@code member} is gone. Repeated while it stays in
   * the view.
   *
   * @param lastHeardNanos when it last answered this member, or 0 where this one does not watch it
   * @param silent whether enough observers have said that they heard nothing of it for a timeout:
   *     it had no permit then; otherwise it may have one for as long as anybody observes it
   * @param first false for a repetition
   */
  record Suspect(MemberId member, long lastHeardNanos, boolean silent, boolean first)
      implements Effect {}

  /** Take the last {@link Suspect} of {@code member} back: it has answered. */
  record Unsuspect(MemberId member) implements Effect {}

  /** Ask the kernel of {@code member}'s host whether the process is there: an answer is late. */
  record Knock(MemberId member) implements Effect {}

  /**
   * Probe the kernel of {@code member}'s host, and call {@link Detector#hostProbeLeft} if it left.
   */
  @Internal
  record ProbeHost(MemberId member, long number) implements Effect {}

  /** Tell the speaker how the silence of an observed member has changed. */
  @Internal
  record StallChanged(Stall stall) implements Effect {}

  /** Tell the speaker which observed members have answered none of several echo requests. */
  @Internal
  record EchoUnanswered(Set<MemberId> members) implements Effect {}

  /** Tell the speaker of a {@link Signal.Dropped}, with the time on this member's clock. */
  @Internal
  record Dropped(MemberId subject, MemberId observer, long view, long heardNanos)
      implements Effect {}
}
