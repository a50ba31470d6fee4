package dev.starling.cli.feature.gateway;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostRouting;
import dev.starling.arpndp.link.NetlinkRoutes;
import dev.starling.cli.doctor.rules.Finding;
import dev.starling.cli.doctor.rules.HostFacts;
import dev.starling.cli.doctor.rules.Target;
import dev.starling.cli.doctor.rules.Topic;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.gateway.GatewaySettings;
import dev.starling.settings.host.ReplyRoutes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the IPs whose replies to routed clients leave by another network than their own. */
record ReplyRouteSurvey(
    SpeakerSettings config,
    HostFacts host,
    HostRouting routing,
    Predicate<ServiceSettings> makesRouter) {
  /** Whether a service of the settings file names a gateway for the IP. */
  private boolean isInFile(ServiceIp ip) {
    return config.services().stream().anyMatch(it -> GatewaySettings.of(it).containsKey(ip));
  }

  /** Returns at most one finding for each subnet. */
  List<Finding> findings(List<Target> targets) throws IOException {
    List<Finding> found = new ArrayList<>();
    Set<Subnet> seen = new HashSet<>();
    Map<Integer, HostRouting.Card> cards = routing.cards();
    for (HostNetwork.Address own : host.addresses()) {
      String link = host.nameOf(own.device());
      var subnet = new Subnet(new ServiceIp(own.ip()), own.prefixLength());
      ServiceIp ip =
          targets.stream()
              .filter(it -> subnet.contains(it.ip()) && it.links().contains(link))
              .map(Target::ip)
              .filter(it -> !it.address().isLinkLocalAddress() && !isInFile(it) && !isOfRouter(it))
              .findFirst()
              .orElse(null);
      HostRouting.Card card = cards.get(own.device());
      // A link with a master is in a VRF, which has its own routes.
      if (ip != null && card != null && card.running() && card.master() == 0 && seen.add(subnet)) {
        String egress = egress(ip, own);
        if (!egress.isEmpty()
            && !egress.equals(link)
            && !host.isOnLink(ip, egress)
            && !hasTable(ip, own.device())) {
          found.add(suggestion(ip, link, egress));
        }
      }
    }
    return found;
  }

  /** A service with a card for each IP, or with its own routes, makes this host the router. */
  private boolean isOfRouter(ServiceIp ip) {
    return config.services().stream()
        .filter(it -> !it.ipInterfaces().isEmpty() || makesRouter.test(it))
        .anyMatch(it -> it.ips().contains(ip));
  }

  /* The source lets the operator's own rules count. IPv4 needs a local one. */
  private String egress(ServiceIp ip, HostNetwork.Address own) throws IOException {
    boolean usable =
        ip.isIpv6() || routing.route(ip.address(), null, 0).type() == HostRouting.Type.LOCAL;
    HostRouting.Route route =
        routing.route(ReplyRoutes.remoteClient(ip.isIpv6()), usable ? ip.address() : own.ip(), 0);
    return route.type() == HostRouting.Type.UNICAST ? host.nameOf(route.egress()) : "";
  }

  /* The doctor does not read annotations, so the speaker's routes stand for them. */
  private boolean hasTable(ServiceIp ip, int link) throws IOException {
    return config.kubernetes() != null
        && new NetlinkRoutes()
            .list(ip.isIpv6()).stream().anyMatch(it -> it.isOfGateway() && it.device() == link);
  }

  private Finding suggestion(ServiceIp ip, String link, String egress) {
    String setting =
        config.kubernetes() == null
            ? "the service's gateway"
            : "the pool's gateway, or in the annotation starling.dev/gateway";
    return Topic.GATEWAY.warning(
        "%s is on %s, but replies to routed clients leave by %s, where a firewall may drop them."
            .formatted(ip, link, egress),
        "If clients reach %s through a router, name that router as %s.".formatted(link, setting));
  }
}
