package dev.starling.core.cluster;

import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.SortedSet;

/**
 * What a lone speaker may do because a neighbour answers in place of its witness. {@link
 * NeighbourMonitor} derives it, and the claim rules and the announcer read it.
 *
 * <p>Suppose that n2 hears neither n1 nor its <i>witness</i>, the router, but another machine
 * replies to its probe. Either n1 and the router have failed, or the machine is n2's own guest
 * behind a dead uplink, and n1 serves everybody else. n2 cannot tell which, so it claims, but only
 * <i>provisionally</i>: the claim yields to every peer, and does not make n2 the last owner, which
 * would keep the IP or resume it first. An ordinary claim could take the IP from the healthy n1
 * when the uplink returns. {@code LoneSpeakerSimTest.aHostThatHeardOnlyItsGuestsDisturbsNoOwner}
 * shows that.
 *
 * @param links the links on which only a neighbour answers
 * @param ips the IPs that need no better evidence; the same object while unchanged
 * @param lasting whether a peer has had the time to take the IPs that this host has released
 */
public record WeakEvidence(
    Phase phase, SortedSet<String> links, SortedSet<ServiceIp> ips, boolean lasting) {
  public static final WeakEvidence NONE =
      new WeakEvidence(
          Phase.NONE,
          Collections.emptySortedSet(),
          Collections.emptySortedSet(),
          /* lasting= */ false);

  /** The phases in their usual order. */
  public enum Phase {
    NONE,
    /** A neighbour has begun to answer. The absent owners still have their head start. */
    HEAD_START,
    SERVING,
    /** Better evidence has arrived, or none is left. A peer has time to show that it serves. */
    ENDING,
    /** A peer's speaker was heard, so the claims so far are void. */
    REVOKED
  }

  /** Returns the IPs that this speaker may claim although it is isolated. */
  public SortedSet<ServiceIp> claimable() {
    return ipsIf(!links.isEmpty());
  }

  /** Returns the IPs that no longer wait for an owner which may be reconnecting. */
  public SortedSet<ServiceIp> pastHeadStart() {
    return ipsIf(phase == Phase.SERVING);
  }

  /** Returns the IPs whose claims are provisional. */
  public SortedSet<ServiceIp> provisional() {
    return ipsIf(phase != Phase.NONE);
  }

  private SortedSet<ServiceIp> ipsIf(boolean applies) {
    return applies ? ips : Collections.emptySortedSet();
  }
}
