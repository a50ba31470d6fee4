package dev.starling.settings.config.provider;

import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.health.Program;
import org.jspecify.annotations.Nullable;

/** Finds the settings of provider routes in a service. */
public final class ProviderSettings {
  private ProviderSettings() {}

  /** Whether the service has {@code announce: [provider]}. */
  public static boolean isRouted(ServiceSettings service) {
    return ProviderSettingsFeature.DELIVERY.equals(service.announce().delivery());
  }

  /** Returns the service's {@code routeCommand}, or null. */
  public static @Nullable Program command(ServiceSettings service) {
    return service.hooks().ofFeatures().get(ProviderSettingsFeature.ROUTE_COMMAND.name());
  }
}
