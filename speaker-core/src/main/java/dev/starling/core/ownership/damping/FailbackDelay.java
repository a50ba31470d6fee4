package dev.starling.core.ownership.damping;

import dev.starling.core.step.time.Instants;
import org.jspecify.annotations.Nullable;

/**
 * A failback delay that is in force: how long a node that has failed repeatedly must stay fit
 * before it takes IPs back. The status and {@code starling why} show it, to explain why an IP has
 * not returned. Immutable.
 *
 * @param service empty if the delay applies to all IPs of the node
 * @param endNanos {@link Instants#NEVER} until the node or the service is fit again
 */
public record FailbackDelay(String node, String service, int failures, long endNanos) {
  /** Returns how long the node must be fit. */
  public long delayMillis() {
    return FailbackBackoff.delayMillis(failures);
  }

  /** Returns what is left of the delay; null if it has not begun. */
  public @Nullable Long leftMillis(long nowNanos) {
    return endNanos == Instants.NEVER
        ? null
        : Math.max(0, Instants.millisBetween(nowNanos, endNanos));
  }
}
