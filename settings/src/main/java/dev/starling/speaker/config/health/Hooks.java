package dev.starling.speaker.config.health;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The commands of a service. */
public record Hooks(
    @Nullable Program onClaim,
    @Nullable Program onRelease,
    @Nullable Program onStateChange,
    @Nullable Program route,
    Duration timeout) {
  /**
   * Returns whether the service has neither {@code onClaim} nor {@code onRelease}. {@code
   * onStateChange} does not count: it gives the application no role, and so restricts nothing.
   */
  public boolean isEmpty() {
    return onClaim == null && onRelease == null;
  }
}
