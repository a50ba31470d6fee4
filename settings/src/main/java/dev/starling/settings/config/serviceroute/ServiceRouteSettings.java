package dev.starling.settings.config.serviceroute;

import dev.starling.core.announce.serviceroute.ServiceRoute;
import dev.starling.settings.config.ServiceSettings;
import java.util.List;

/** The setting {@code routes} of a service, in the order of the file. */
public record ServiceRouteSettings(List<ServiceRoute> routes) {
  /** Returns the kernel routes of a service's owner. */
  public static List<ServiceRoute> of(ServiceSettings service) {
    ServiceRouteSettings settings = service.features().get(ServiceRouteSettings.class);
    return settings == null ? List.of() : settings.routes;
  }
}
