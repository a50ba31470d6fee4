package dev.starling.kube.write.frrk8s.rules;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/**
 * What the speaker asks of frr-k8s.
 *
 * @param routerId the setting {@code bgp.routerId}
 */
public record Desired(BgpStatus status, @Nullable ServiceIp routerId, Phase phase) {
  /** Where the speaker is in its life. */
  public enum Phase {
    SETTLING,
    RUNNING,
    /** Another speaker will start, so all routes but the owner-only ones stay. */
    RESTARTING,
    STOPPING;

    public boolean isEnding() {
      return this == RESTARTING || this == STOPPING;
    }
  }
}
