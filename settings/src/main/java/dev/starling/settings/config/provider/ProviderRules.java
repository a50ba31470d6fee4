package dev.starling.settings.config.provider;

import static dev.starling.settings.config.provider.ProviderSettingsFeature.DELIVERY;
import static dev.starling.settings.config.provider.ProviderSettingsFeature.ROUTE_COMMAND;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.announce.provider.RouteCommand;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.ServiceDraft;
import dev.starling.settings.config.ServiceFeatureReader;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.Settings;
import dev.starling.settings.config.bgp.Announce;

/** Refuses the settings that cannot work with {@code announce: [provider]}. */
final class ProviderRules implements ServiceFeatureReader {
  private int ipCount;

  @Override
  public void prepare(ServiceDraft service) {
    Announce announce = service.announce();
    if (announce == null) {
      return;
    }
    if (DELIVERY.equals(announce.delivery())) {
      service.requireAddress();
    } else if (service.section().has(ROUTE_COMMAND)) {
      service
          .section()
          .fault(
              ROUTE_COMMAND,
              "has no effect without announce: [provider]",
              "add that, or remove it");
    }
  }

  @Override
  public void check(Section section, ServiceSettings service) {
    if (!ProviderSettings.isRouted(service)) {
      return;
    }
    if (!section.has(ROUTE_COMMAND)) {
      section.fault(
          "announce",
          "has provider, but the service has no routeCommand",
          "add the program that calls the provider's API, such as routeCommand: [/etc/starling/route]");
    }
    // A feature that lets all nodes serve implies the drain, and is refused in its place.
    if (service.connections().isOn() && !service.servedByAll()) {
      section.fault(
          "connections", "cannot apply, because " + DELIVERY.drainObstacle().cause(), "remove it");
    }
    if (service.address() == AddressMode.LINK) {
      section
          .get(Settings.SERVICE_ADDRESS)
          .refuse(
              "would let the kernel answer ARP for an IP that a provider routes",
              "give address: owner");
    }
    if (!service.ipInterfaces().isEmpty()) {
      section.fault(
          Settings.SERVICE_IPS,
          "names interfaces for an IP that a provider routes",
          "name them in the service's interfaces");
    }
    int before = ipCount;
    ipCount += service.ips().size();
    if (before <= RouteCommand.IPS_MAX && ipCount > RouteCommand.IPS_MAX) {
      section.fault(
          Settings.SERVICE_IPS,
          "raises the number of IPs that a provider routes to " + ipCount,
          "give at most " + RouteCommand.IPS_MAX + " in all services together");
    }
  }
}
