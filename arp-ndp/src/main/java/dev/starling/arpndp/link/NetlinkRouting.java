package dev.starling.arpndp.link;

import dev.starling.arpndp.netlink.NetlinkSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The routing of the calling thread's namespace, through rtnetlink. For one thread. */
public final class NetlinkRouting implements HostRouting {
  /** EACCES, EINVAL, ENETUNREACH and EHOSTUNREACH: prohibit, blackhole, no route, unreachable. */
  private static final Set<Integer> NO_ROUTE = Set.of(13, 22, 101, 113);

  private final Netlink netlink = new Netlink();

  @Override
  public Map<Integer, Card> cards() throws IOException {
    return netlink.dump(NetlinkRequests.links()).routing.cards;
  }

  @Override
  public Set<Integer> tentative() throws IOException {
    return netlink.dump(NetlinkRequests.ipv6Addresses()).routing.tentative();
  }

  @Override
  public boolean isolatesVrfs(boolean ipv6) throws IOException {
    return netlink.dump(NetlinkRequests.rules(ipv6)).routing.isolatesVrfs;
  }

  @Override
  public Route route(InetAddress destination, @Nullable InetAddress source, int vrf)
      throws IOException {
    NetlinkReply reply = netlink.exchange(NetlinkRequests.route(destination, source, vrf));
    if (reply.errno() != 0 && !NO_ROUTE.contains(reply.errno())) {
      throw NetlinkSocket.failure(reply.errno());
    }
    return new Route(reply.routing.type, reply.egress, reply.routing.gateway);
  }

  @Override
  public boolean takesOwnRoute(InetAddress destination, @Nullable InetAddress source, int vrf)
      throws IOException {
    return !netlink.exchange(RouteMessages.match(destination, source, vrf)).ownRoutes.isEmpty();
  }
}
