package dev.starling.settings.config.provider;

import dev.starling.core.announce.provider.ProviderConfigured;
import dev.starling.core.announce.provider.RouteCommand;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.health.Program;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the settings of provider routes in a service. */
public final class ProviderSettings {
  private ProviderSettings() {}

  /** Whether the service has {@code announce: [provider]}. */
  public static boolean isRouted(ServiceSettings service) {
    return ProviderSettingsFeature.DELIVERY.equals(service.announce().delivery());
  }

  /** Returns the command of each IP that a provider routes. */
  public static ProviderConfigured routeCommands(SpeakerSettings config) {
    Map<ServiceIp, RouteCommand> commands = new HashMap<>();
    for (ServiceSettings service : config.services()) {
      Program program = command(service);
      if (program != null) {
        var command =
            new RouteCommand(
                service.name(), program.argv(), program.user(), service.hooks().timeout());
        service.ips().forEach(ip -> commands.put(ip, command));
      }
    }
    return new ProviderConfigured(commands);
  }

  /** Returns the service's {@code routeCommand}, or null. */
  public static @Nullable Program command(ServiceSettings service) {
    return service.hooks().ofFeatures().get(ProviderSettingsFeature.ROUTE_COMMAND.name());
  }
}
