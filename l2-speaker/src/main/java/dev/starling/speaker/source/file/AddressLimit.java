package dev.starling.speaker.source.file;

import dev.starling.settings.config.Settings;
import dev.starling.settings.config.SpeakerSettings;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Refuses an edit that leaves a further service without room for its addresses.
 *
 * <p>Suppose that the speaker adds 1,000 IPs by default, and an edit names one more. Some service,
 * perhaps one that the edit does not name, would then be announced by a host that drops its
 * packets. A service that had no room in the accepted settings is no fault, so those still start.
 */
final class AddressLimit {
  private final Function<SpeakerSettings, Set<String>> beyondLimit;

  /** Null until settings have been accepted. */
  private @Nullable Set<String> accepted;

  private Set<String> latest = Set.of();

  AddressLimit(Function<SpeakerSettings, Set<String>> beyondLimit) {
    this.beyondLimit = beyondLimit;
  }

  void read(@Nullable SpeakerSettings settings) {
    latest = settings == null ? Set.of() : beyondLimit.apply(settings);
  }

  /** Whether a start must compare the latest settings with those of the previous speaker. */
  boolean needsPrevious() {
    return accepted == null && !latest.isEmpty();
  }

  void previous(SpeakerSettings settings) {
    accepted = beyondLimit.apply(settings);
  }

  void accept() {
    accepted = latest;
  }

  @Nullable String fault() {
    for (String service : latest) {
      if (accepted != null && !accepted.contains(service)) {
        return ("the speaker adds at most %s IPs to its host, so the IPs of the service %s"
                + " would be dead; give a service address: none, and add a local route for its"
                + " range")
            .formatted(Settings.MAX_MANAGED_IPS, service);
      }
    }
    return null;
  }
}
