package dev.starling.core.absence.restart;

import dev.starling.core.cluster.DrainState;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;

/**
 * This speaker's own restart grace, and the steps of its planned restart.
 *
 * <p>In a restart, n1's speaker leaves the group and keeps its IPs, and its peers answer in n1's
 * name. They do that only if they know that it is a restart. If n1 just left, they would take it
 * for a stop, and move its IPs. So n1 declares the restart, waits until all peers have acknowledged
 * that or a second has passed, lingers for 0.1 s, and then leaves ({@code
 * RestartSimTest.aRollingRestartMovesNoIpAndKeepsTheAddresses}).
 *
 * <p>If the grace is off, or the node drains, the request becomes an ordinary stop with a handover.
 */
final class OwnRestart {
  /** The peer of a pair is about to be alone, and needs this time to probe its witness first. */
  private static final long LINGER_NANOS = 100_000_000L;

  private final MemberTable members;
  private final DrainState drain;
  private int graceMillis;

  /** When the wait for the acknowledgements ends; NEVER until a restart is requested. */
  private long acknowledgedByNanos = Instants.NEVER;

  private long leaveNanos = Instants.NEVER;

  OwnRestart(MemberTable members, DrainState drain) {
    this.members = members;
    this.drain = drain;
  }

  void configure(long graceNanos) {
    graceMillis = Math.clamp(graceNanos / 1_000_000, 0, RestartField.GRACE_MILLIS_MAX);
  }

  int graceMillis() {
    return graceMillis;
  }

  /** Whether the peers have declared whether they honour a grace of this node. */
  boolean knowsPeers() {
    return graceMillis == 0 || members.hasAllFields();
  }

  /** Starts the restart, or a drain if this node has no grace. */
  void request(long nowNanos) {
    if (isRestarting()) {
      return;
    }
    if (graceMillis == 0 || drain.isDraining() || drain.isLeaving()) {
      drain.leave();
    } else {
      acknowledgedByNanos = nowNanos + Delays.DRAIN_NANOS;
    }
  }

  /** Whether the speaker is to leave with its IPs. A later stop or drain overrules that. */
  boolean isRestarting() {
    return acknowledgedByNanos != Instants.NEVER && !drain.isLeaving();
  }

  /**
   * Whether to leave now; true once.
   *
   * @param acknowledged whether every peer knows of the restart
   */
  boolean leaveIfDue(boolean acknowledged, long nowNanos) {
    if (isRestarting() && drain.isDraining()) {
      drain.leave();
    }
    if (!isRestarting()) {
      return false;
    }
    if (leaveNanos == Instants.NEVER
        && (acknowledged || Instants.hasCome(acknowledgedByNanos, nowNanos))) {
      leaveNanos = members.others().isEmpty() ? nowNanos : nowNanos + LINGER_NANOS;
    }
    return Instants.hasCome(leaveNanos, nowNanos) && drain.leaveAtOnce();
  }

  long deadlineNanos() {
    if (!isRestarting()) {
      return Instants.NEVER;
    }
    return leaveNanos == Instants.NEVER ? acknowledgedByNanos : leaveNanos;
  }
}
