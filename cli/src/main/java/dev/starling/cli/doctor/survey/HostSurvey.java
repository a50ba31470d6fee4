package dev.starling.cli.doctor.survey;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.Interfaces;
import dev.starling.arpndp.link.Netlink;
import dev.starling.arpndp.link.NetlinkRouting;
import dev.starling.cli.doctor.rules.HostFacts;
import dev.starling.cli.doctor.rules.ReversePathCheck;
import dev.starling.cli.doctor.rules.Target;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.host.AddressAudit;
import dev.starling.settings.host.AddressFindings;
import dev.starling.settings.host.Gateways;
import dev.starling.settings.host.HostSubnets;
import dev.starling.settings.host.ReplyRoutes;
import dev.starling.settings.host.Sysctls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads this host's links, addresses and routes. It sends no packet. For one thread. */
final class HostSurvey {
  private final Netlink netlink = new Netlink();
  private final HostFacts facts;

  HostSurvey() throws IOException {
    List<HostNetwork.Device> devices = netlink.devices();
    Map<String, List<Subnet>> subnets = HostSubnets.byInterface();
    facts =
        new HostFacts(new HashMap<>(), subnets, devices, netlink.addresses(), netlink.arpOfAll());
  }

  HostFacts facts() {
    return facts;
  }

  /** Adds the links of the targets to the facts. A node has many more, one for each Pod. */
  void readLinks(List<Target> targets) {
    targets.stream()
        .flatMap(target -> target.links().stream())
        .forEach(name -> facts.links().computeIfAbsent(name, Interfaces::read));
  }

  /** Runs the speaker's audit. The capabilities have a check of their own. */
  AddressFindings audit(SpeakerSettings config, List<Target> targets) throws IOException {
    AddressFindings found =
        AddressAudit.ofAll(netlink, config, Gateways::read, /* asSpeaker= */ false).findings();
    // The IPs of Kubernetes Services are in no file.
    AddressAudit.gateways(targets.stream().map(Target::ip).toList(), Gateways::read, found);
    return found;
  }

  /** Returns the routers to which there is no route. */
  List<ServiceIp> unreachable(List<ServiceIp> routers) throws IOException {
    List<ServiceIp> unreachable = new ArrayList<>();
    for (ServiceIp router : routers) {
      if (netlink.egress(router.address(), null) == 0) {
        unreachable.add(router);
      }
    }
    return unreachable;
  }

  /** Returns the links on which IPv4 clients arrive: from the segment, or from the routers. */
  List<ReversePathCheck.Ingress> ingress(
      List<Target> targets, List<ServiceIp> routers, Predicate<ServiceIp> hasGateway)
      throws IOException {
    Map<String, Optional<ServiceIp>> links = new TreeMap<>();
    for (Target target : targets) {
      if (!target.ip().isIpv6()) {
        target.facingClients(facts).forEach(l -> links.putIfAbsent(l, Optional.of(target.ip())));
      }
    }
    for (ServiceIp router : routers) {
      links.putIfAbsent(facts.nameOf(netlink.egress(router.address(), null)), Optional.empty());
    }
    ReplyRoutes routes = new ReplyRoutes(new NetlinkRouting(), facts.addresses());
    List<ReversePathCheck.Ingress> all = new ArrayList<>();
    for (HostNetwork.Device device : facts.devices()) {
      Optional<ServiceIp> ip = links.get(device.name());
      if (ip != null && device.index() != HostNetwork.LOOPBACK) {
        all.add(ingress(routes, device, ip.orElse(null), ip.filter(hasGateway).isPresent()));
      }
    }
    return all;
  }

  private static ReversePathCheck.Ingress ingress(
      ReplyRoutes routes, HostNetwork.Device device, @Nullable ServiceIp ip, boolean hasGateway)
      throws IOException {
    long mode = ReplyRoutes.filterOf(device.name(), Sysctls::ofThisHost);
    if (mode < 0) {
      throw new IOException("cannot read rp_filter of " + device.name());
    }
    return new ReversePathCheck.Ingress(
        device.name(),
        mode,
        ip == null ? Set.of() : routes.toNeighbours(device.index(), ip),
        hasGateway ? Set.of() : routes.toRemote(device.index(), ip));
  }
}
