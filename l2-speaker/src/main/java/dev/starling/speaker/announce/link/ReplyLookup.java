package dev.starling.speaker.announce.link;

import dev.starling.arpndp.link.HostRouting;
import dev.starling.arpndp.link.HostRouting.Card;
import dev.starling.arpndp.link.HostRouting.Route;
import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.core.health.linkcheck.ReplyPath;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.host.ReplyRoutes;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Looks up the routes that replies to the clients of one link would take. */
final class ReplyLookup {
  private static final int SUBNETS_MAX = 8;
  private static final int VRF_IPS_MAX = 256;

  private final HostRouting kernel;
  private final Map<Integer, Card> cards;
  private final Card link;
  private final @Nullable Card vrf;

  ReplyLookup(HostRouting kernel, Map<Integer, Card> cards, Card link) {
    this.kernel = kernel;
    this.cards = cards;
    this.link = link;
    Card master = cards.get(link.master());
    vrf = master != null && master.isVrf() ? master : null;
  }

  /**
   * Returns the route of each subnet with a service IP whose replies do not leave by this link.
   *
   * @param withGateway the subnets that have had the default gateway; updated by this call
   */
  Map<Subnet, ReplyPath.Route> routes(
      List<LinkAddress> addresses, SortedSet<ServiceIp> ips, Set<Subnet> withGateway)
      throws IOException {
    Map<Subnet, ReplyPath.Route> routes = new TreeMap<>();
    Set<Subnet> seen = new HashSet<>();
    for (LinkAddress own : addresses) {
      Subnet subnet = own.subnet();
      SortedSet<ServiceIp> from = ips.tailSet(subnet.first());
      if (from.isEmpty()
          || !subnet.contains(from.first())
          || seen.size() == SUBNETS_MAX
          || !seen.add(subnet)) {
        continue;
      }
      ReplyPath.Route route = toNeighbours(own, from.first());
      if (!route.fails() && hasLostGateway(own, from.first(), withGateway)) {
        route = new ReplyPath.NoDefaultRoute();
      }
      if (!route.equals(direct())) {
        routes.put(subnet, route);
      }
    }
    return routes;
  }

  private ReplyPath.Route toNeighbours(LinkAddress own, ServiceIp ip) throws IOException {
    ReplyPath.Route found = direct();
    for (ServiceIp client : neighbours(own)) {
      Route route = reply(client, own, ip);
      if (route.type() == HostRouting.Type.UNICAST
          || route.type() == HostRouting.Type.UNREACHABLE) {
        found = describe(route);
        if (!found.fails()) {
          break;
        }
      }
    }
    return found;
  }

  /*
   * Returns sample client addresses in the subnet, for route lookups. There are several, because
   * one may be local, a broadcast address or blackholed.
   */
  private static List<ServiceIp> neighbours(LinkAddress own) {
    int bits = own.ip().isIpv6() ? 128 : 32;
    int prefix = own.subnet().length();
    return IntStream.of(bits - 1, bits - 2, prefix)
        .filter(bit -> bit >= prefix)
        .mapToObj(bit -> flip(own.ip(), bit))
        .toList();
  }

  private static ServiceIp flip(ServiceIp ip, int bit) {
    byte[] bytes = ip.address().getAddress();
    bytes[bit / Byte.SIZE] ^= (byte) (0x80 >> (bit % Byte.SIZE));
    return new ServiceIp(ip.isIpv6() ? IpAddresses.ipv6(bytes, 0) : IpAddresses.ipv4(bytes, 0));
  }

  private boolean hasLostGateway(LinkAddress own, ServiceIp ip, Set<Subnet> withGateway)
      throws IOException {
    Route route = reply(new ServiceIp(ReplyRoutes.remoteClient(ip.isIpv6())), own, ip);
    if (describe(route).fails()) {
      return withGateway.contains(own.subnet());
    }
    InetAddress gateway = route.gateway();
    if (gateway != null && own.subnet().contains(new ServiceIp(gateway))) {
      if (!withGateway.contains(own.subnet()) && !isServiceRoute(ip)) {
        withGateway.add(own.subnet());
      }
    } else {
      withGateway.remove(own.subnet());
    }
    return false;
  }

  /*
   * Whether the speaker added the default route for a service. Such a route moves with the
   * service's IP, so its removal must not count as a lost gateway.
   */
  private boolean isServiceRoute(ServiceIp ip) throws IOException {
    InetAddress client = ReplyRoutes.remoteClient(ip.isIpv6());
    int table = vrf == null ? 0 : vrf.index();
    return kernel.takesOwnRoute(client, null, table)
        || kernel.takesOwnRoute(client, ip.address(), table);
  }

  /*
   * Returns the route of a reply to the client. Policy routing may depend on the source, so the
   * service IP is tried as the source too, but only a success counts. On IPv4 that lookup works
   * only while the host has the IP; if its failure counted, a node that is demoted for it would
   * look repaired as soon as it has released the IP.
   */
  private Route reply(ServiceIp client, LinkAddress own, ServiceIp ip) throws IOException {
    int table = vrf == null ? 0 : vrf.index();
    Route plain = kernel.route(client.address(), null, table);
    if (describe(plain).equals(direct())) {
      return plain;
    }
    Route fromIp = kernel.route(client.address(), ip.address(), table);
    if (!describe(fromIp).fails()) {
      return fromIp;
    }
    // If another card has a connected route to the client, replies take it, whatever the rules for
    // this card's own address. Otherwise look up the route from that address.
    boolean connected = plain.type() == HostRouting.Type.UNICAST && plain.gateway() == null;
    return connected ? plain : kernel.route(client.address(), own.ip().address(), table);
  }

  private ReplyPath.Route describe(Route route) {
    if (route.type() == HostRouting.Type.UNREACHABLE) {
      return new ReplyPath.NoRoute();
    }
    Card egress = cards.get(route.egress());
    return route.type() != HostRouting.Type.UNICAST || egress == null || egress.equals(link)
        ? direct()
        : new ReplyPath.Via(egress.name(), egress.running());
  }

  private ReplyPath.Route direct() {
    return new ReplyPath.Via(link.name(), true);
  }

  /** Returns the link's VRF if it is isolated and lacks some of {@code ips}; otherwise null. */
  ReplyPath.@Nullable Vrf isolatedVrf(SortedSet<ServiceIp> ips) throws IOException {
    if (vrf == null) {
      return null;
    }
    boolean ipv4 = kernel.isolatesVrfs(false);
    boolean ipv6 = ips.last().isIpv6() && kernel.isolatesVrfs(true);
    Set<ServiceIp> lacking = new HashSet<>();
    Set<ServiceIp> outside = new HashSet<>();
    for (ServiceIp ip : ips.stream().limit(VRF_IPS_MAX).toList()) {
      if ((ip.isIpv6() ? ipv6 : ipv4)
          && kernel.route(ip.address(), null, vrf.index()).type() != HostRouting.Type.LOCAL) {
        lacking.add(ip);
        if (kernel.route(ip.address(), null, 0).type() == HostRouting.Type.LOCAL) {
          outside.add(ip);
        }
      }
    }
    return lacking.isEmpty() ? null : new ReplyPath.Vrf(vrf.name(), lacking, outside);
  }
}
