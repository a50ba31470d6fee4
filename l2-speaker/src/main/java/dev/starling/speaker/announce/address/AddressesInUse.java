package dev.starling.speaker.announce.address;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Conntrack;
import dev.starling.settings.config.SpeakerSettings;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the service IPs that must stay on the host for open connections after a stop. */
final class AddressesInUse {
  private static final Logger LOG = LoggerFactory.getLogger(AddressesInUse.class);

  private AddressesInUse() {}

  /** Returns the IPs that the speaker adds for services with {@code connections.drain}. */
  static Set<ServiceIp> candidates(SpeakerSettings config) {
    return config.services().stream()
        .filter(service -> service.connections().drains() && service.address() != AddressMode.NONE)
        .flatMap(service -> service.ips().stream())
        .collect(Collectors.toSet());
  }

  /**
   * Returns those of {@code ips} that have an open connection. If conntrack cannot be read, it
   * returns {@code prolonged}, the IPs whose address lifetime was extended for the stop.
   */
  static Set<ServiceIp> among(Set<ServiceIp> ips, Set<ServiceIp> prolonged) {
    if (ips.isEmpty()) {
      return Set.of();
    }
    Set<ServiceIp> used = new TreeSet<>();
    try (var conntrack = new Conntrack()) {
      conntrack.forEachOpen(
          ips,
          connection -> {
            used.add(connection.service());
            return used.size() < ips.size();
          });
    } catch (IOException e) {
      LOG.debug("cannot list the connections: {}", e.getMessage());
      used.addAll(prolonged);
    }
    for (ServiceIp ip : used) {
      if (prolonged.contains(ip)) {
        LOG.atInfo()
            .addKeyValue("event", "address-kept")
            .addKeyValue("ip", ip.text())
            .log("left {} on lo for its open connections, until it expires", ip.text());
      }
    }
    return used;
  }
}
