package dev.starling.settings.config;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.announce.provider.RouteCommand;
import dev.starling.settings.config.health.HealthSettings;

/** Refuses the settings that cannot work with {@code announce: [provider]}. */
final class ProviderRules {
  private int ipCount;

  void check(Section section, ServiceSettings service) {
    if (!section.has(HealthSettings.ROUTE_COMMAND)) {
      section.fault(
          "announce",
          "has provider, but the service has no routeCommand",
          "add the program that calls the provider's API, such as routeCommand: [/etc/starling/route]");
    }
    String forwarding = "cannot apply, because " + DrainObstacle.PROVIDER.cause();
    if (service.balance() != null) {
      section.fault("balance", forwarding, "remove it");
    } else if (service.connections().isOn()) {
      section.fault("connections", forwarding, "remove it");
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
