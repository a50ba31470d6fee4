package dev.starling.speaker.config.health;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The commands that a service runs when this node claims or releases its IPs. */
public record Hooks(
    @Nullable Program onClaim,
    @Nullable Program onRelease,
    @Nullable Program route,
    Duration timeout) {
  /** Returns whether the service has neither {@code onClaim} nor {@code onRelease}. */
  public boolean isEmpty() {
    return onClaim == null && onRelease == null;
  }
}
