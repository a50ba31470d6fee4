package dev.starling.core.ownership;

import java.util.List;

/**
 * Finds out whether a host outside the view has an IP that this node wins.
 *
 * <p>Suppose that a firewall separates n3's speaker from the others, while clients still reach all
 * nodes. n3 wins every IP in its own view. So it first asks for each IP by ARP or NDP, hears the
 * answer of the owner n1, and stays silent. Without the probe, both would answer. A speaker with a
 * quorum does not probe, because any host could then silence it.
 *
 * <p>The layer 2 advertiser implements this, so that the election needs to know nothing of frames.
 */
public interface ForeignOwnerProbe {
  /**
   * Returns the rule that refuses an IP without any probe: it is an address of this host or its
   * gateway, or its service lacks a network card.
   */
  ClaimRule addressRule();

  /** Returns the rule that waits for the results of {@link #probe}. */
  ClaimRule probeRule();

  /** Returns a counter that grows whenever one of the two rules may give another result. */
  long revision();

  /** Whether claims need a probe, because this speaker has no quorum. */
  boolean isRequired();

  /** Starts or continues the probes for these IPs and ends all others. Runs in each election. */
  void probe(List<ClaimRequest> requests, long nowNanos);
}
