package dev.starling.cli.feature.provider;

import dev.starling.cli.doctor.rules.Capability;
import dev.starling.cli.feature.CommandFeature;
import dev.starling.cli.status.FeatureOutput;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.provider.ProviderSettings;
import java.util.List;
import java.util.Map;

/** Adds to the commands the IPs that a hosting provider routes to their owner. */
public final class ProviderInCommands implements CommandFeature {

  @Override
  public FeatureOutput output() {
    return new ProviderOutput();
  }

  @Override
  public void addCapabilities(
      SpeakerSettings config, List<ServiceSettings> services, Map<Capability, String> needed) {
    if (services.stream().anyMatch(ProviderSettings::isRouted)) {
      needed.put(Capability.NET_RAW, "probes of the witness and the peers");
    }
  }
}
