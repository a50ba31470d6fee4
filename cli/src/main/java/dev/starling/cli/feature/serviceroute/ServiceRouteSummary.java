package dev.starling.cli.feature.serviceroute;

import dev.starling.core.announce.serviceroute.ServiceRoute;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.serviceroute.ServiceRouteSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** What {@code starling check} prints about the setting {@code routes}. */
final class ServiceRouteSummary {
  private ServiceRouteSummary() {}

  static List<String> lines(SpeakerSettings config) {
    return config.services().stream()
        .flatMap(service -> ServiceRouteSettings.of(service).stream())
        .map(route -> "route on the owner of " + route.service() + ": " + route.text())
        .toList();
  }

  /** Warns of routes whose replies would arrive on another link. */
  static List<String> warnings(SpeakerSettings config) {
    List<String> warnings = new ArrayList<>();
    for (ServiceSettings service : config.services()) {
      for (ServiceRoute route : ServiceRouteSettings.of(service)) {
        ServiceIp source = route.source();
        String link = route.link();
        Set<String> answering = source == null ? Set.of() : service.interfacesOf(source);
        if (link != null && !answering.isEmpty() && !answering.contains(link)) {
          warnings.add(
              ("routes: %s leaves by %s, but the speaker answers for its source on %s, where a"
                      + " strict rp_filter drops the replies; add %s to the service's interfaces")
                  .formatted(route.key(), link, String.join(", ", answering), link));
        }
      }
    }
    return warnings;
  }
}
