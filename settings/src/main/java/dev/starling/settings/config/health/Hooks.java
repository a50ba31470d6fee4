package dev.starling.settings.config.health;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The commands and the webhook of a service. */
public record Hooks(
    @Nullable Program onClaim,
    @Nullable Program onRelease,
    @Nullable Program onStateChange,
    @Nullable Program route,
    Duration timeout,
    @Nullable String webhookFile) {

  /** Returns whether a command or a webhook gets the changes of state. */
  public boolean reportsStates() {
    return onStateChange != null || webhookFile != null;
  }

  /**
   * Returns whether the service has neither {@code onClaim} nor {@code onRelease}. {@code
   * onStateChange} does not count: it gives the application no role, and so restricts nothing.
   */
  public boolean isEmpty() {
    return onClaim == null && onRelease == null;
  }
}
