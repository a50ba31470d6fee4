package dev.starling.settings.host;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostRouting;
import dev.starling.arpndp.link.HostRouting.Card;
import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Looks up the links by which the replies to IPv4 clients leave, as {@code rp_filter} does. */
public final class ReplyRoutes {
  private static final int NEIGHBOUR_SAMPLES = 6;

  /** Enough destinations to meet each next hop of a multipath route. */
  private static final int REMOTE_SAMPLES = 32;

  private static final InetAddress REMOTE = InetAddress.ofLiteral("203.0.113.0");
  private static final InetAddress REMOTE_IPV4 = InetAddress.ofLiteral("203.0.113.213");
  private static final InetAddress REMOTE_IPV6 = InetAddress.ofLiteral("2001:db8:ffff:ffff::d5");

  private final HostRouting kernel;
  private final Map<Integer, Card> cards;
  private final List<HostNetwork.Address> addresses;

  public ReplyRoutes(HostRouting kernel, List<HostNetwork.Address> addresses) throws IOException {
    this.kernel = kernel;
    this.addresses = addresses.stream().filter(it -> it.ip() instanceof Inet4Address).toList();
    cards = kernel.cards();
  }

  /** Returns a documentation address, which stands for a client behind a router. */
  public static InetAddress remoteClient(boolean ipv6) {
    return ipv6 ? REMOTE_IPV6 : REMOTE_IPV4;
  }

  /** Returns the {@code rp_filter} that applies to a link; -1 if it is unknown. */
  public static long filterOf(String link, Sysctls sysctls) {
    return Math.max(
        sysctls.read("ipv4/conf/all/rp_filter"), sysctls.read("ipv4/conf/" + link + "/rp_filter"));
  }

  /** Returns the links for the clients of {@code ip} in the subnets of the link {@code device}. */
  public Set<String> toNeighbours(int device, ServiceIp ip) throws IOException {
    Set<String> links = new TreeSet<>();
    for (HostNetwork.Address own : addresses) {
      if (own.device() == device && own.prefixLength() < 30) {
        Subnet subnet = new Subnet(new ServiceIp(own.ip()), own.prefixLength());
        if (subnet.contains(ip)) {
          List<InetAddress> clients = near(subnet.first().address(), NEIGHBOUR_SAMPLES);
          // A longer prefix on another link may cover the start of the subnet.
          clients.addAll(near(own.ip(), 2));
          links.addAll(egress(device, clients, ip, own.ip()));
          break;
        }
      }
    }
    return links;
  }

  /** Returns the links for the clients that reach the link {@code device} through a router. */
  public Set<String> toRemote(int device, @Nullable ServiceIp ip) throws IOException {
    InetAddress own =
        addresses.stream()
            .filter(each -> each.device() == device)
            .map(HostNetwork.Address::ip)
            .findFirst()
            .orElse(null);
    return egress(device, near(REMOTE, REMOTE_SAMPLES), ip, own);
  }

  private static List<InetAddress> near(InetAddress address, int count) {
    List<InetAddress> near = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      byte[] bytes = address.getAddress();
      bytes[3] = (byte) (bytes[3] ^ i);
      near.add(IpAddresses.ipv4(bytes, 0));
    }
    return near;
  }

  private Set<String> egress(
      int device, List<InetAddress> clients, @Nullable ServiceIp ip, @Nullable InetAddress own)
      throws IOException {
    Set<String> links = new TreeSet<>();
    Card card = cards.get(device);
    // No client arrives on a link without a carrier.
    if (card == null || !card.running()) {
      return links;
    }
    Card master = cards.get(card.master());
    int vrf = master != null && master.isVrf() ? master.index() : 0;
    // A routing rule for the source may send the replies back, but needs a local source here.
    InetAddress source =
        ip != null && kernel.route(ip.address(), null, vrf).type() == HostRouting.Type.LOCAL
            ? ip.address()
            : own;
    for (InetAddress client : clients) {
      HostRouting.Route route = kernel.route(client, source, vrf);
      Card egress = cards.get(route.egress());
      if (route.type() == HostRouting.Type.UNICAST && egress != null) {
        links.add(egress.name());
      }
    }
    return links;
  }
}
