package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import java.util.Set;

/** An action that the detector's caller carries out. */
public sealed interface DetectorEffect {
  /** Send {@code signal} to {@code to}: unreliably, at once. */
  record Send(MemberId to, Signal signal) implements DetectorEffect {}

  /** Send a heartbeat that {@code to} reads in its next batch. */
  record SendRoutine(MemberId to, Signal signal) implements DetectorEffect {}

  /**
   * Report {@code member} to the group's membership protocol for eviction. Repeated while it stays
   * in the view.
   *
   * @param lastHeardNanos when it last acknowledged a heartbeat of this member, or 0 if this member
   *     is not its observer
   * @param silent whether more than half of its observers sent alerts, which proves that its lease
   *     had ended. Otherwise its lease may be valid for as long as any member observes it
   * @param first false for a repetition
   */
  record Suspect(MemberId member, long lastHeardNanos, boolean silent, boolean first)
      implements DetectorEffect {}

  /**
   * Withdraw the {@link Suspect} of {@code member}: it has replied, or the evidence has expired.
   */
  record Unsuspect(MemberId member) implements DetectorEffect {}

  /**
   * Probe the cluster port of {@code member}, whose heartbeat is late. A closed port is a crash.
   */
  record Knock(MemberId member) implements DetectorEffect {}

  /** Ping the host of {@code member}. */
  record ProbeHost(MemberId member, long number) implements DetectorEffect {}

  /** Notify the speaker that an observed member is late, is stalled, or has ceased to be so. */
  record StallChanged(Stall stall) implements DetectorEffect {}

  /**
   * Notify the speaker of the observed members that have answered none of several echo requests.
   */
  record EchoUnanswered(Set<MemberId> members) implements DetectorEffect {}

  /** Notify the speaker of a {@link Signal.Dropped}, with the time on this member's clock. */
  record Dropped(MemberId subject, MemberId observer, long view, long heardNanos)
      implements DetectorEffect {}
}
