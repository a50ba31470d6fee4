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
    @Nullable Webhook webhook) {

  /** Where the URL of a webhook is, and the CAs that it trusts unless they are Java's. */
  public record Webhook(String urlFile, @Nullable String caFile) {}

  /** Returns the file with the webhook's URL, or null. */
  public @Nullable String webhookFile() {
    return webhook == null ? null : webhook.urlFile;
  }

  /** Returns whether a command or a webhook gets the changes of state. */
  public boolean reportsStates() {
    return onStateChange != null || webhook != null;
  }

  /**
   * Returns whether the service has neither {@code onClaim} nor {@code onRelease}. {@code
   * onStateChange} does not count: it gives the application no role, and so restricts nothing.
   */
  public boolean isEmpty() {
    return onClaim == null && onRelease == null;
  }
}
