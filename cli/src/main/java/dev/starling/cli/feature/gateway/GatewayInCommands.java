package dev.starling.cli.feature.gateway;

import dev.starling.arpndp.link.NetlinkRouting;
import dev.starling.cli.doctor.rules.Capability;
import dev.starling.cli.doctor.rules.Finding;
import dev.starling.cli.doctor.rules.HostFacts;
import dev.starling.cli.doctor.rules.Target;
import dev.starling.cli.feature.CommandFeature;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.gateway.GatewaySettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Adds to the commands a service's {@code gateway}, through which its replies leave. */
public final class GatewayInCommands implements CommandFeature {
  @Override
  public boolean routesReplies(ServiceSettings service, ServiceIp ip) {
    return GatewaySettings.of(service).containsKey(ip);
  }

  @Override
  public void addCapabilities(
      SpeakerSettings config, List<ServiceSettings> services, Map<Capability, String> needed) {
    if (services.stream().anyMatch(each -> !GatewaySettings.of(each).isEmpty())
        || config.pools().stream().anyMatch(each -> !GatewaySettings.of(each).isEmpty())) {
      needed.putIfAbsent(Capability.NET_ADMIN, "the setting gateway");
    }
  }

  @Override
  public List<Finding> examineNetwork(
      SpeakerSettings config,
      HostFacts host,
      List<Target> targets,
      Predicate<ServiceSettings> makesRouter)
      throws IOException {
    return new ReplyRouteSurvey(config, host, new NetlinkRouting(), makesRouter).findings(targets);
  }
}
