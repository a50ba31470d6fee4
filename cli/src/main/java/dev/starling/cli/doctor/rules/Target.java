package dev.starling.cli.doctor.rules;

import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A service IP, as far as it concerns this host.
 *
 * @param links where this host would answer for it; empty if it is only routed
 */
public record Target(ServiceIp ip, List<String> links) {
  /** Returns the IPs that this node may own: from the file, or on Kubernetes from the speaker. */
  public static List<Target> all(
      SpeakerSettings config, @Nullable SpeakerView view, HostFacts host) {
    List<Target> targets = new ArrayList<>();
    List<String> usual = usualLinks(config, view, host);
    if (config.kubernetes() != null && view != null) {
      view.owners().keySet().forEach(ip -> targets.add(new Target(ip, usual)));
    }
    for (ServiceSettings service : config.services()) {
      if (service.nodes() == null || service.nodes().contains(config.node())) {
        for (ServiceIp ip : service.ips()) {
          List<String> own = List.copyOf(service.interfacesOf(ip));
          List<String> named = own.isEmpty() ? usual : own;
          List<String> links = service.announce().l2() ? named : List.of();

          targets.add(new Target(ip, links));
        }
      }
    }
    return targets;
  }

  /** Returns the links for an IP whose service names none. */
  public static List<String> usualLinks(
      SpeakerSettings config, @Nullable SpeakerView view, HostFacts host) {
    List<String> open = view == null ? List.of() : view.interfaces();
    return config.kubernetes() == null || open.isEmpty() ? host.linksWith(config.bind()) : open;
  }

  /** Returns the links on which clients ask for the IP: those in its subnet, or else all. */
  public List<String> facingClients(HostFacts host) {
    List<String> home = links.stream().filter(link -> host.isOnLink(ip, link)).toList();
    return home.isEmpty() ? links : home;
  }
}
