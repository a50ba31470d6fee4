package dev.starling.core.pipeline;

import dev.starling.core.absence.restart.RestartGrace;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.UniqueGuard;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.health.serviceprobe.ServiceProbes;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.step.Feedback;

/**
 * What a speaker awaits before it becomes a <i>candidate</i>, a member that may win IPs.
 *
 * <p>Suppose that n1 boots with a dead application, and ranks first. As a candidate without check
 * results it would take the IP from the healthy n2, and give it back a second later. Each condition
 * here prevents such a detour, and has a limit in its own part.
 */
record StartConditions(
    LocalNode local,
    LinkChecks linkChecks,
    UniqueGuard guard,
    Placement placement,
    RestartGrace restarts,
    ServiceProbes probes) {
  boolean delayCandidacy(Feedback later) {
    return (awaitsChecks(later) && !local.isCandidate()) || waitsAtStart(later);
  }

  /**
   * Whether a speaker that is no candidate yet must wait: for its first link checks, for earlier
   * quorum leases to end, or to learn whether its plan is out of date.
   */
  private boolean awaitsChecks(Feedback later) {
    return linkChecks.isPending() || guard.delaysCandidacy() || later.awaitsSource();
  }

  /**
   * Whether a new speaker waits for its first checks and probes, a restarting peer or the kernel.
   */
  boolean waitsAtStart(Feedback later) {
    return placement.awaitsFirstResults()
        || restarts.delaysCandidacy()
        // Each description renews the tables, so withdrawing a candidacy for them would never end.
        || (later.awaitsKernel() && !local.isCandidate())
        || probes.delaysCandidacy();
  }
}
