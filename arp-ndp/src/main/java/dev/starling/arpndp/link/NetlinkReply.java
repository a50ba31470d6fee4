package dev.starling.arpndp.link;

import static dev.starling.arpndp.link.NetlinkRequests.AF_INET;
import static dev.starling.arpndp.link.NetlinkRequests.AF_INET6;
import static dev.starling.arpndp.link.NetlinkRequests.IFA_ADDRESS;
import static dev.starling.arpndp.link.NetlinkRequests.IFA_CACHEINFO;
import static dev.starling.arpndp.link.NetlinkRequests.IFA_FLAGS;
import static dev.starling.arpndp.link.NetlinkRequests.IFA_F_NOPREFIXROUTE;
import static dev.starling.arpndp.link.NetlinkRequests.IFA_LOCAL;
import static dev.starling.arpndp.link.NetlinkRequests.IFLA_AF_SPEC;
import static dev.starling.arpndp.link.NetlinkRequests.IFLA_INET_CONF;
import static dev.starling.arpndp.link.NetlinkRequests.IPV4_DEVCONF_ARP_ANNOUNCE;
import static dev.starling.arpndp.link.NetlinkRequests.IPV4_DEVCONF_ARP_IGNORE;
import static dev.starling.arpndp.link.NetlinkRequests.RTM_NEWADDR;
import static dev.starling.arpndp.link.NetlinkRequests.RT_SCOPE_HOST;

import dev.starling.arpndp.link.HostNetwork.Address;
import dev.starling.arpndp.link.HostNetwork.Arp;
import dev.starling.arpndp.link.HostNetwork.Device;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Parses and collects the datagrams of one rtnetlink reply. */
final class NetlinkReply {
  private static final int HEADER_BYTES = 16;
  private static final int NLMSG_ERROR = 2;
  private static final int NLMSG_DONE = 3;
  static final int RTM_NEWLINK = 16;
  static final int RTM_NEWROUTE = 24;
  private static final int NLM_F_DUMP_INTR = 0x10;
  private static final int NLA_TYPE_MASK = 0x3fff;
  static final int IFLA_IFNAME = 3;
  private static final int IFF_LOOPBACK_OR_NOARP = 0x8 | 0x80;
  private static final int IFA_F_DEPRECATED = 0x20;
  private static final int IFA_F_PERMANENT = 0x80;
  static final int RTN_LOCAL = 2;
  private static final int RTA_OIF = 4;
  private static final long FOREVER = 0xffff_ffffL;

  /** Longer than the lifetime at the largest {@code detection.timeout}. */
  private static final long LEASE_MAX_SECONDS = 300;

  final List<Device> devices = new ArrayList<>();
  final List<Address> addresses = new ArrayList<>();
  final RoutingMessages routing = new RoutingMessages();
  final List<RouteTable.Entry> ownRoutes = new ArrayList<>();
  boolean localRoute;

  /** The index of the link by which the route leaves; 0 without a route. */
  int egress;

  boolean complete;

  /** Whether a change during the dump may have hidden an entry. */
  boolean interrupted;

  /** The kernel's error, or 0. */
  int errno;

  /** Reads the messages between the position and the limit of {@code datagram}. */
  void read(ByteBuffer datagram) throws NetlinkException {
    ByteBuffer all = slice(datagram, datagram.position(), datagram.remaining());
    for (int at = 0; at < all.limit() && !complete; ) {
      int length = slice(all, at, HEADER_BYTES).getInt(0);
      ByteBuffer body = slice(all, at + HEADER_BYTES, length - HEADER_BYTES);
      interrupted |= (all.getShort(at + 6) & NLM_F_DUMP_INTR) != 0;
      routing.take(all.getShort(at + 4), body);
      switch (all.getShort(at + 4)) {
        case NLMSG_ERROR, NLMSG_DONE -> {
          errno = -slice(body, 0, 4).getInt(0);
          complete = true;
        }
        case RTM_NEWLINK -> device(body);
        case RTM_NEWADDR -> address(body);
        case RTM_NEWROUTE -> route(body);
        default -> {}
      }
      at += aligned(length);
    }
  }

  private void route(ByteBuffer body) throws NetlinkException {
    localRoute = slice(body, 0, 12).get(7) == RTN_LOCAL;
    ByteBuffer link = find(slice(body, 12, body.limit() - 12), RTA_OIF);
    egress = link.hasRemaining() ? slice(link, 0, 4).getInt(0) : 0;
    RouteTable.Entry own = RouteMessages.own(body);
    if (own != null) {
      ownRoutes.add(own);
    }
  }

  private void device(ByteBuffer body) throws NetlinkException {
    ByteBuffer attributes = slice(body, 16, body.limit() - 16);
    ByteBuffer name = find(attributes, IFLA_IFNAME);
    ByteBuffer conf = find(find(find(attributes, IFLA_AF_SPEC), AF_INET), IFLA_INET_CONF);
    // A link whose MTU is too small for IPv4 has no such settings.
    boolean inet = conf.hasRemaining();
    boolean resolves = inet && (body.getInt(8) & IFF_LOOPBACK_OR_NOARP) == 0;
    Arp arp =
        inet
            ? new Arp(
                sysctl(conf, IPV4_DEVCONF_ARP_IGNORE), sysctl(conf, IPV4_DEVCONF_ARP_ANNOUNCE))
            : new Arp(0, 0);
    String text = StandardCharsets.UTF_8.decode(slice(name, 0, name.limit() - 1)).toString();
    devices.add(new Device(body.getInt(4), text, resolves, arp));
  }

  private static int sysctl(ByteBuffer conf, int id) throws NetlinkException {
    return slice(conf, 4 * (id - 1), 4).getInt(0);
  }

  private void address(ByteBuffer body) throws NetlinkException {
    ByteBuffer attributes = slice(body, 8, body.limit() - 8);
    if (body.get(0) != AF_INET && body.get(0) != AF_INET6) {
      return;
    }
    byte[] bytes = new byte[body.get(0) == AF_INET ? 4 : 16];
    // With a peer address, IFA_ADDRESS is the other end.
    ByteBuffer local = find(attributes, IFA_LOCAL);
    slice(local.hasRemaining() ? local : find(attributes, IFA_ADDRESS), 0, bytes.length).get(bytes);
    ByteBuffer wide = find(attributes, IFA_FLAGS);
    int flags = wide.hasRemaining() ? slice(wide, 0, 4).getInt(0) : body.get(2) & 0xff;
    ByteBuffer times = find(attributes, IFA_CACHEINFO);
    long valid =
        times.hasRemaining() ? Integer.toUnsignedLong(slice(times, 4, 4).getInt(0)) : FOREVER;
    int device = body.getInt(4);
    int marks = IFA_F_DEPRECATED | IFA_F_NOPREFIXROUTE;
    int length = Math.min(body.get(1) & 0xff, 8 * bytes.length);
    ByteBuffer metric = find(attributes, NetlinkRequests.IFA_RT_PRIORITY);
    boolean marked =
        device == HostNetwork.LOOPBACK
            ? length == 8 * bytes.length && (flags & marks) == marks
            : metric.hasRemaining()
                && slice(metric, 0, 4).getInt(0) == NetlinkRequests.LEASE_METRIC;
    boolean leased = marked && (flags & IFA_F_PERMANENT) == 0 && valid <= LEASE_MAX_SECONDS;
    boolean hostScope = (body.get(3) & 0xff) == RT_SCOPE_HOST;
    try {
      addresses.add(
          new Address(InetAddress.getByAddress(bytes), length, device, hostScope, leased, valid));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("4 or 16 bytes are an address", e);
    }
  }

  /** Returns the payload of an attribute, which is empty if there is none. */
  static ByteBuffer find(ByteBuffer attributes, int type) throws NetlinkException {
    for (int at = 0; at < attributes.limit(); ) {
      int length = slice(attributes, at, 4).getShort(0) & 0xffff;
      ByteBuffer payload = slice(attributes, at + 4, length - 4);
      if ((attributes.getShort(at + 2) & NLA_TYPE_MASK) == type) {
        return payload;
      }
      at += aligned(length);
    }
    return slice(attributes, 0, 0);
  }

  static ByteBuffer slice(ByteBuffer bytes, int at, int length) throws NetlinkException {
    if (length < 0 || length > bytes.limit() - at) {
      throw new NetlinkException("malformed netlink reply");
    }
    return bytes.slice(at, length).order(ByteOrder.nativeOrder());
  }

  private static int aligned(int length) {
    return (length + 3) & ~3;
  }
}
