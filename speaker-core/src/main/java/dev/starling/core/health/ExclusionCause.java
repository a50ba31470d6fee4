package dev.starling.core.health;

import dev.starling.core.ownership.placement.ServiceHealth;

/** Why the checks of a service keep a node from its IPs, from the weakest cause. */
public enum ExclusionCause {
  NONE,
  /** A role check has no answer, as while the application's manager restarts. */
  UNKNOWN_ROLE,
  /** The node is a replica, or a check with {@code onFailure: exclude} fails. */
  CERTAIN;

  /** Returns the cause with one more check. */
  public ExclusionCause with(CheckVerdict.State state, Penalty onFailure, boolean isRoleCheck) {
    if (isRoleCheck
        && (state == CheckVerdict.State.FAILING || state == CheckVerdict.State.UNTESTED)) {
      return this == CERTAIN ? CERTAIN : UNKNOWN_ROLE;
    }
    return state.isPenalized() && onFailure.health() == ServiceHealth.EXCLUDED ? CERTAIN : this;
  }
}
