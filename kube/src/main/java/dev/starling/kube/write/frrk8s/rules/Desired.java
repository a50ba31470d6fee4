package dev.starling.kube.write.frrk8s.rules;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/**
 * What the speaker asks of frr-k8s. The daemon makes it for each step of {@link FrrK8sReconciler}.
 *
 * @param status the core's peers and routes, with the reason for each route that it withholds
 * @param routerId the setting {@code bgp.routerId}
 * @param phase tells a route that is withheld only because the speaker starts or restarts from one
 *     that should really end
 */
public record Desired(BgpStatus status, @Nullable ServiceIp routerId, Phase phase) {
  /** Where the speaker is in its life. */
  public enum Phase {
    /** The speaker has just started, and may not know yet which routes are its own. */
    SETTLING,
    RUNNING,
    /** Another speaker will start, so all routes but the owner-only ones stay. */
    RESTARTING,
    /** No speaker follows, so the object is deleted. */
    STOPPING;

    public boolean isEnding() {
      return this == RESTARTING || this == STOPPING;
    }
  }
}
