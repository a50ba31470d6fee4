package dev.starling.settings.config.health;

import java.time.Duration;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The commands and the webhook of a service.
 *
 * @param ofFeatures the commands of optional features, by the name of their setting
 */
public record Hooks(
    @Nullable Program onClaim,
    @Nullable Program onRelease,
    @Nullable Program onStateChange,
    @Nullable Program onStandbyChange,
    SortedMap<String, Program> ofFeatures,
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
