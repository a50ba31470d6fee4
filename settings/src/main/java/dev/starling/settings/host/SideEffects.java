package dev.starling.settings.host;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostRouting;
import dev.starling.core.announce.serviceroute.ServiceRoute;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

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
      for (ServiceSettings service : config.ownServices()) {
        for (ServiceRoute route : service.routes()) {
          ofRoute(route, now, routing).ifPresent(found::add);
        }
      }
    }
    return found.stream().distinct().limit(WARNINGS_MAX).toList();
  }

  /** Finds each address for which a link answers ARP only because {@code arp_ignore} is 0. */
  private static List<String> ofArp(SpeakerSettings config, HostSnapshot now, ArpRules rules) {
    if (AddressAudit.services(config, true).stream()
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

  /** Finds a route that takes its destination from another link, such as a tunnel. */
  private static Optional<String> ofRoute(ServiceRoute route, HostSnapshot now, HostRouting routing)
      throws IOException {
    Subnet to = route.key().to();
    if (route.key().table() != ServiceRoute.MAIN_TABLE || to.length() == 0) {
      return Optional.empty();
    }
    byte[] bytes = to.first().toBytes();
    // The first address of a subnet may be a broadcast or anycast address.
    bytes[bytes.length - 1] |= (byte) (to.length() < Byte.SIZE * bytes.length ? 1 : 0);
    InetAddress sample = ServiceIp.ofBytes(bytes).address();
    HostNetwork.Device used = now.devices().get(routing.route(sample, null, 0).egress());
    ServiceIp via = route.via();
    HostNetwork.Device next =
        via == null ? null : now.devices().get(routing.route(via.address(), null, 0).egress());
    String link = route.link() != null || next == null ? route.link() : next.name();
    if (used == null
        || link == null
        || used.name().equals(link)
        || used.index() == HostNetwork.LOOPBACK) {
      return Optional.empty();
    }
    // To take a destination from the default route is the purpose of any route.
    boolean byDefault =
        used.resolves()
            && used.index()
                == routing.route(ReplyRoutes.remoteClient(to.first().isIpv6()), null, 0).egress();
    return byDefault
        ? Optional.empty()
        : Optional.of(
            ("routes: this host reaches %s by %s, and the owner of %s may use %s instead."
                    + " If that would bypass a tunnel, remove the route.")
                .formatted(to, used.name(), route.service(), link));
  }
}
