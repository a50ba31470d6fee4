package dev.starling.settings.host;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostRouting;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.config.RouteLookup;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SettingsFeature;
import dev.starling.settings.config.SettingsFeatures;
import dev.starling.settings.config.SpeakerSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the addresses and routes of other programs that a speaker's changes would affect. */
public final class SideEffects {
  private static final int WARNINGS_MAX = 8;

  private SideEffects() {}

  /** Returns the warnings; none if the file is for another host. */
  public static List<String> of(SpeakerSettings config, HostNetwork host, HostRouting routing)
      throws IOException {
    HostSnapshot now = HostSnapshot.read(host);
    List<String> found = new ArrayList<>();
    if (!now.of(new ServiceIp(config.bind())).isEmpty()) {
      found.addAll(ofArp(config, now, new ArpRules(host.arpOfAll())));
      var routes = new KernelLookup(now, routing);
      for (ServiceSettings service : config.ownServices()) {
        for (SettingsFeature feature : SettingsFeatures.ALL) {
          found.addAll(feature.sideEffects(service, routes));
        }
      }
    }
    return found.stream().distinct().limit(WARNINGS_MAX).toList();
  }

  /** Finds each address for which a link answers ARP only because {@code arp_ignore} is 0. */
  private static List<String> ofArp(SpeakerSettings config, HostSnapshot now, ArpRules rules) {
    if (AddressAudit.managedServices(config).stream()
        .flatMap(it -> it.ips().stream())
        .allMatch(ServiceIp::isIpv6)) {
      return List.of();
    }
    SortedSet<ServiceIp> others = new TreeSet<>(now.addresses().keySet());
    others.removeIf(ServiceIp::isIpv6);
    config.services().forEach(it -> others.removeAll(it.ips()));
    List<String> found = new ArrayList<>();
    for (HostNetwork.Address own : others.stream().flatMap(it -> now.of(it).stream()).toList()) {
      HostNetwork.Device link = Objects.requireNonNull(now.devices().get(own.device()));
      var subnet = new Subnet(new ServiceIp(own.ip()), own.prefixLength());
      if (link.resolves() && rules.raised(link).ignore() != link.arp().ignore()) {
        others.stream()
            .filter(
                ip ->
                    subnet.contains(ip)
                        && !now.foreign(ip).isEmpty()
                        && now.foreign(ip).stream().noneMatch(HostNetwork.Device::resolves))
            .forEach(
                ip ->
                    found.add(
                        ("address: the speaker will set arp_ignore, so %s stops answering ARP"
                                + " for %s on %s. If clients use it, move it to %1$s.")
                            .formatted(link.name(), ip, now.links(ip).getFirst())));
      }
    }
    return found;
  }

  private record KernelLookup(HostSnapshot now, HostRouting routing) implements RouteLookup {
    @Override
    public @Nullable Outlet toward(ServiceIp ip) throws IOException {
      HostNetwork.Device link = now.devices().get(routing.route(ip.address(), null, 0).egress());
      return link == null
          ? null
          : new Outlet(link.name(), link.index() == HostNetwork.LOOPBACK, link.resolves());
    }

    @Override
    public @Nullable Outlet towardRemoteClient(boolean ipv6) throws IOException {
      return toward(new ServiceIp(ReplyRoutes.remoteClient(ipv6)));
    }
  }
}
