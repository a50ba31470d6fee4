package dev.starling.arpndp.link;

import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.NetlinkSocket;
import java.io.IOException;
import java.util.List;

/** Starling's routes in the calling thread's namespace, through rtnetlink. For one thread. */
public final class NetlinkRoutes implements RouteTable {
  private static final int ESRCH = 3;
  private static final int EINVAL = 22;
  private static final int ENETDOWN = 100;
  private static final int ENETUNREACH = 101;
  private static final int EHOSTUNREACH = 113;

  private final Netlink netlink;

  public NetlinkRoutes() {
    this(new Netlink());
  }

  NetlinkRoutes(Netlink netlink) {
    this.netlink = netlink;
  }

  @Override
  public List<Entry> list(boolean ipv6) throws IOException {
    NetlinkReply reply = netlink.exchange(RouteMessages.list(ipv6), /* filtered= */ true);
    require(reply, 0);
    // A kernel without IPv6 replies with the routes of all families.
    return reply.ownRoutes.stream().filter(route -> RouteMessages.isIpv6(route) == ipv6).toList();
  }

  @Override
  public void add(Entry route, int seconds) throws IOException {
    boolean ipv6 = RouteMessages.isIpv6(route);
    require(
        netlink.exchange(RouteMessages.add(route, seconds, /* exclusive= */ ipv6)),
        ipv6 ? 0 : NetlinkException.EEXIST);
  }

  /** Adding again renews the lifetime despite EEXIST. A replace could hit a foreign route. */
  @Override
  public void renew(Entry route, int seconds) throws IOException {
    require(
        netlink.exchange(RouteMessages.add(route, seconds, /* exclusive= */ false)),
        NetlinkException.EEXIST);
  }

  @Override
  public void remove(Entry route) throws IOException {
    require(netlink.exchange(RouteMessages.remove(route)), ESRCH);
  }

  @Override
  public boolean suppressesDefault() throws IOException {
    // A kernel without routing rules reports an error.
    return netlink.exchange(NetlinkRequests.rules(false)).routing.suppressesDefault;
  }

  private static void require(NetlinkReply reply, int harmlessErrno) throws NetlinkException {
    if (reply.errno() == 0 || reply.errno() == harmlessErrno) {
      return;
    }
    String cause =
        switch (reply.errno()) {
          case NetlinkException.EPERM -> "the speaker lacks CAP_NET_ADMIN";
          case NetlinkException.EEXIST -> "another route has the same destination and metric";
          case ENETDOWN -> "the interface is down";
          case ENETUNREACH, EHOSTUNREACH -> "the gateway is in no subnet of a link that is up";
          case EINVAL -> "the gateway or the source is not usable on this host";
          default -> "the kernel refuses it";
        };
    throw new NetlinkException(
        cause + " (" + NetlinkSocket.failure(reply.errno()).getMessage() + ")");
  }
}
