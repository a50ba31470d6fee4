package dev.starling.cli.check;

import dev.starling.arpndp.link.Netlink;
import dev.starling.arpndp.link.NetlinkRouting;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.host.AddressAudit;
import dev.starling.settings.host.DefaultAddresses;
import dev.starling.settings.host.Gateways;
import dev.starling.settings.host.SideEffects;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** The warnings of {@code starling check} about this host's addresses and ARP settings. */
final class AddressWarnings {
  private AddressWarnings() {}

  static List<String> about(SpeakerSettings config) {
    try {
      Netlink host = new Netlink();
      boolean root = DefaultAddresses.isRoot();
      return Stream.concat(
              AddressAudit.beforeStart(host, config, Gateways::read, root).stream()
                  .map(problem -> "address: " + problem.message() + " " + problem.remedy()),
              SideEffects.of(config, host, new NetlinkRouting()).stream())
          .toList();
    } catch (IOException e) {
      return List.of("address: cannot read this host's addresses: " + e.getMessage());
    }
  }
}
