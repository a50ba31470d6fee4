package dev.starling.core.ownership;

import java.util.List;

/** Finds out whether a host outside the view has an IP that this node wins. */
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
