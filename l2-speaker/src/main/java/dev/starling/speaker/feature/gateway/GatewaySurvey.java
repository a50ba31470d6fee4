package dev.starling.speaker.feature.gateway;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostRouting;
import dev.starling.arpndp.link.HostRouting.Card;
import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.gateway.GatewayLayout;
import dev.starling.netfilter.gateway.GatewayLayout.Hop;
import dev.starling.settings.host.ReplyRoutes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the links of one family's gateways on this host. It changes nothing. */
final class GatewaySurvey {
  static final int NO_LINK = 0;

  private static final int SUBNETS_MAX = 4;

  /** The service IPs of each gateway. */
  final Map<Hop, Set<ServiceIp>> hops = new HashMap<>();

  /** The hops whose link only the settings name, because the node has no address in the subnet. */
  final Set<Hop> unnumbered = new HashSet<>();

  final Map<Integer, Card> cards;

  private final Event.PlanChanged plan;
  private final Map<Integer, List<Subnet>> subnets = new TreeMap<>();
  private final Set<ServiceIp> ownAddresses = new HashSet<>();
  private final Set<Integer> addressed = new HashSet<>();
  private final Map<ServiceIp, Integer> named;
  private final int defaultLink;

  GatewaySurvey(
      Family family,
      Event.PlanChanged plan,
      HostRouting routing,
      List<HostNetwork.Address> addresses,
      GatewayLayout layout)
      throws IOException {
    this.plan = plan;
    cards = routing.cards();
    defaultLink = routing.route(ReplyRoutes.remoteClient(family == Family.IPV6), null, 0).egress();
    for (HostNetwork.Address own : addresses) {
      var subnet = new Subnet(new ServiceIp(own.ip()), own.prefixLength());
      ownAddresses.add(new ServiceIp(own.ip()));
      if (Family.of(subnet.first()) == family) {
        addressed.add(own.device());
      }
      boolean single = own.prefixLength() == (family == Family.IPV6 ? 128 : 32);
      if (Family.of(subnet.first()) == family && !single && !own.ip().isLinkLocalAddress()) {
        subnets.computeIfAbsent(own.device(), _ -> new ArrayList<>()).add(subnet);
      }
    }
    subnets.remove(HostNetwork.LOOPBACK);
    named = namedLinks();
    findHops(family, routing, layout);
  }

  private void findHops(Family family, HostRouting routing, GatewayLayout layout)
      throws IOException {
    Map<ServiceIp, Integer> links = new HashMap<>();
    for (var each : plan.linkPolicy().gateways().entrySet()) {
      ServiceIp gateway = each.getValue();
      if (Family.of(gateway) != family) {
        continue;
      }
      boolean scoped = gateway.isIpv6() && gateway.address().isLinkLocalAddress();
      Integer link = scoped ? Integer.valueOf(linkOf(each.getKey())) : links.get(gateway);
      if (link == null) {
        HostRouting.Route route = routing.route(gateway.address(), null, 0);
        boolean direct = route.type() == HostRouting.Type.UNICAST && route.gateway() == null;
        link = direct ? route.egress() : NO_LINK;
        links.put(gateway, link);
      }
      if (link == NO_LINK && linkOf(each.getKey()) == NO_LINK && !ownAddresses.contains(gateway)) {
        link = named.getOrDefault(each.getKey(), layout.unnumberedLinkOf(gateway).orElse(NO_LINK));
        unnumbered.add(new Hop(gateway, link));
      }
      hops.computeIfAbsent(new Hop(gateway, link), _ -> new HashSet<>()).add(each.getKey());
    }
  }

  /** Returns the link of each IP whose service names just one of this node's cards. */
  private Map<ServiceIp, Integer> namedLinks() {
    Map<String, Integer> indexes = new HashMap<>();
    cards.values().stream()
        .filter(it -> it.running() && it.mac() != null)
        .forEach(it -> indexes.put(it.name(), it.index()));
    Map<ServiceIp, Integer> byIp = new HashMap<>();
    for (var service : plan.plan().services()) {
      Set<String> names = service.linksOf(plan.linkPolicy().node());
      // A node that is not eligible may be so at any moment.
      if (names.isEmpty()
          && service.eligibility() instanceof Eligibility.Listed(var nodes)
          && !nodes.isEmpty()) {
        names = nodes.firstEntry().getValue().links();
      }
      List<Integer> links =
          names.stream().flatMap(it -> Stream.ofNullable(indexes.get(it))).toList();
      if (links.size() == 1) {
        service.ips().forEach(ip -> byIp.put(ip, links.getFirst()));
      }
    }
    // With address: link, the gateway's subnet arrives with the IP.
    byIp.keySet().removeAll(plan.linkPolicy().cardPrefixes().keySet());
    return byIp;
  }

  boolean hasAddress(Card card) {
    return addressed.contains(card.index());
  }

  private int linkOf(ServiceIp ip) {
    return subnets.entrySet().stream()
        .filter(link -> link.getValue().stream().anyMatch(subnet -> subnet.contains(ip)))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(NO_LINK);
  }

  boolean isOwnAddress(Hop hop) {
    return ownAddresses.contains(hop.gateway());
  }

  /** Returns the IPs of another link whose gateway is on the default route's link. */
  List<ServiceIp> misdirected(Hop hop) {
    List<Subnet> near = subnets.getOrDefault(hop.link(), List.of());
    return hop.link() != defaultLink
        ? List.of()
        : ipsOf(hop).stream()
            .filter(
                ip -> linkOf(ip) != NO_LINK || named.getOrDefault(ip, defaultLink) != defaultLink)
            .filter(ip -> near.stream().noneMatch(it -> it.contains(ip)))
            .toList();
  }

  boolean hasDefaultRoute() {
    return defaultLink != NO_LINK;
  }

  Set<ServiceIp> ipsOf(Hop hop) {
    return hops.getOrDefault(hop, Set.of());
  }

  /**
   * Returns the subnets of the default route's link. Their clients reach another network through
   * the router, so a direct reply would bypass its firewall.
   */
  List<Subnet> routedSubnets(Hop hop) {
    return subnets.getOrDefault(defaultLink, List.of()).stream()
        .filter(it -> hop.link() != defaultLink && ipsOf(hop).stream().noneMatch(it::contains))
        .distinct()
        .sorted()
        .limit(SUBNETS_MAX)
        .toList();
  }

  /** Whether this node may serve an IP of the hop. Other nodes need not be on its network. */
  boolean isNeeded(Hop hop) {
    Set<ServiceIp> ips = new HashSet<>(ipsOf(hop));
    if (hop.link() == NO_LINK) {
      // With address: link, the gateway's subnet may arrive with the IP.
      plan.linkPolicy()
          .cardPrefixes()
          .forEach(
              (ip, length) -> {
                if (new Subnet(ip, length).contains(hop.gateway())) {
                  ips.remove(ip);
                }
              });
    }
    Set<String> links = new HashSet<>(List.of(ServicePlan.ANY_LINK));
    cards.values().stream().filter(Card::running).forEach(card -> links.add(card.name()));
    return plan.bgp().services().stream()
            .anyMatch(it -> it.isEligible() && !Collections.disjoint(ips, it.ips()))
        || plan.plan().services().stream()
            .filter(it -> !Collections.disjoint(ips, it.ips()))
            .map(it -> it.eligibility().of(plan.linkPolicy().node()))
            .anyMatch(terms -> terms != null && !Collections.disjoint(links, terms.links()));
  }
}
