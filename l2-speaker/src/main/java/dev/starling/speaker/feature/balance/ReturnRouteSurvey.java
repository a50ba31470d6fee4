package dev.starling.speaker.feature.balance;

import dev.starling.arpndp.link.HostRouting;
import dev.starling.core.Event;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.balance.buckets.BucketReport;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.connections.kernel.ClientLink;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds whether this host can answer the clients of balanced IPs that are behind a router. */
record ReturnRouteSurvey(HostRouting routing) {
  /** Enough destinations to meet each next hop of a multipath route. */
  private static final int SAMPLES = 8;

  /** Documentation prefixes, for which a host has no route of their own. */
  private static final ServiceIp REMOTE_IPV4 = ServiceIp.of("203.0.113.0");

  private static final ServiceIp REMOTE_IPV6 = ServiceIp.of("3fff::");

  BucketReport.ReturnRoutes read(Event.PlanChanged plan, Collection<ClientLink> cards)
      throws IOException {
    SortedSet<ServiceIp> ips = new TreeSet<>();
    plan.connections()
        .forEach((ip, rule) -> Optional.ofNullable(Balance.of(rule)).ifPresent(_ -> ips.add(ip)));
    Map<ServiceIp, ServiceIp> gateways = plan.linkPolicy().gateways();
    return new BucketReport.ReturnRoutes(
        returns(ips, false, cards, gateways), returns(ips, true, cards, gateways));
  }

  private boolean returns(
      SortedSet<ServiceIp> all,
      boolean ipv6,
      Collection<ClientLink> cards,
      Map<ServiceIp, ServiceIp> gateways)
      throws IOException {
    List<ServiceIp> ips = all.stream().filter(ip -> ip.isIpv6() == ipv6).toList();
    if (ips.isEmpty()) {
      return false;
    }
    List<ClientLink> onLink =
        cards.stream().filter(card -> ips.stream().anyMatch(ip -> isOn(card, ip))).toList();
    for (ClientLink card : onLink.isEmpty() ? cards : onLink) {
      // A lookup would miss the gateway's rules, which need a mark or a local source.
      if (ips.stream()
          .map(gateways::get)
          .anyMatch(it -> it != null && (it.address().isLinkLocalAddress() || isOn(card, it)))) {
        return true;
      }
      InetAddress ip =
          ips.stream().filter(it -> isOn(card, it)).findFirst().orElse(ips.getFirst()).address();
      // A routing rule for the source may send the replies back, but needs a local source here.
      InetAddress source = routing.route(ip, null, 0).type() == HostRouting.Type.LOCAL ? ip : null;
      for (int i = 1; i <= SAMPLES; i++) {
        byte[] client = (ipv6 ? REMOTE_IPV6 : REMOTE_IPV4).address().getAddress();
        client[client.length - 1] = (byte) i;
        HostRouting.Route route = routing.route(ServiceIp.ofBytes(client).address(), source, 0);
        if (route.type() == HostRouting.Type.UNICAST && route.egress() == card.index()) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isOn(ClientLink card, ServiceIp ip) {
    return card.addresses().stream().anyMatch(it -> !it.isHostRoute() && it.subnet().contains(ip));
  }
}
