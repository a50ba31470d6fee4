package dev.starling.cli.feature.serviceroute;

import dev.starling.cli.feature.CommandFeature;
import dev.starling.cli.status.FeatureOutput;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.serviceroute.ServiceRouteSettings;
import java.util.List;
import java.util.stream.Stream;

/** Adds to the commands a service's {@code routes}, which its owner keeps in the kernel. */
public final class ServiceRouteInCommands implements CommandFeature {

  @Override
  public FeatureOutput output() {
    return new ServiceRouteOutput();
  }

  @Override
  public List<String> summary(SpeakerSettings config) {
    return ServiceRouteSummary.lines(config);
  }

  @Override
  public List<String> warnings(SpeakerSettings config) {
    return ServiceRouteSummary.warnings(config);
  }

  @Override
  public List<NamedInterface> namedInterfaces(ServiceSettings service) {
    return ServiceRouteSettings.of(service).stream()
        .flatMap(route -> Stream.ofNullable(route.link()))
        .map(link -> new NamedInterface("routes", link))
        .toList();
  }

  @Override
  public boolean makesRouter(ServiceSettings service) {
    return !ServiceRouteSettings.of(service).isEmpty();
  }
}
