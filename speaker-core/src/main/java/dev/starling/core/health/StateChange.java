package dev.starling.core.health;

import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * One run of {@code onStateChange}. Both states are equal if merged changes have cancelled out, or
 * if {@code onRelease} got another state because the checks had no result yet.
 *
 * @param peer the previous or next owner; empty if there is none
 * @param owned the IPs of the service that the node owned after the change
 * @param handled whether {@code onClaim} or {@code onRelease} covers this change, or has run for a
 *     later one
 */
public record StateChange(
    HostState from,
    HostState to,
    String reason,
    String peer,
    List<ServiceIp> owned,
    boolean handled) {
  StateChange asHandled() {
    return new StateChange(from, to, reason, peer, owned, true);
  }

  /** Whether the host gains, loses or has the IPs. */
  boolean concernsOwner() {
    return from == HostState.OWNER || to == HostState.OWNER;
  }

  /** Returns one change that stands for this one and {@code later}. */
  StateChange mergedWith(StateChange later) {
    String why = later.to == HostState.STOPPED ? later.reason : "flapping";
    return new StateChange(from, later.to, why, later.peer, later.owned, later.handled);
  }
}
