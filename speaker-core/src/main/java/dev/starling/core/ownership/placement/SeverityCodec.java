package dev.starling.core.ownership.placement;

import dev.starling.core.Event;

/**
 * Reads the byte of a {@link Standing} that says how badly a node is demoted. The wire has only the
 * {@link Bid#severity}, which is all that a ranking needs. Its reason follows from where the
 * speakers run: hosts have health checks, and Kubernetes nodes have cordons and Pods. Without the
 * reason, the status would blame a failing check for a cordon.
 */
enum SeverityCodec {
  HOSTS,
  KUBERNETES;

  static SeverityCodec of(Event.PlanChanged plan) {
    return plan.fromFile() ? HOSTS : KUBERNETES;
  }

  /** Whether the bid needs the byte. Without it, a demoted node has the full weight. */
  static boolean hasByte(Bid bid) {
    return bid.severity() != ServiceHealth.FULL_WEIGHT;
  }

  static byte write(Bid bid) {
    return (byte) bid.severity();
  }

  /** Completes a bid. A reason that only a later release knows still ranks by its severity. */
  Bid read(Bid bid, byte value) {
    int severity = Math.max(1, Byte.toUnsignedInt(value));
    if (this == KUBERNETES) {
      for (ClusterDemotion reason : ClusterDemotion.values()) {
        var demoted = new Bid.Demoted(reason, /* incumbent= */ severity < reason.severity());
        if (demoted.severity() == severity) {
          return bid.with(demoted);
        }
      }
    }
    return bid.withWeight(severity);
  }
}
