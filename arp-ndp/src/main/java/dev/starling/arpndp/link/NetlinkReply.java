package dev.starling.arpndp.link;

import static dev.starling.arpndp.link.NetlinkRequests.IFADDRMSG_BYTES;
import static dev.starling.arpndp.link.NetlinkRequests.IFA_ADDRESS;
import static dev.starling.arpndp.link.NetlinkRequests.IFA_CACHEINFO;
import static dev.starling.arpndp.link.NetlinkRequests.IFA_FLAGS;
import static dev.starling.arpndp.link.NetlinkRequests.IFA_F_NOPREFIXROUTE;
import static dev.starling.arpndp.link.NetlinkRequests.IFA_LOCAL;
import static dev.starling.arpndp.link.NetlinkRequests.IFINFOMSG_BYTES;
import static dev.starling.arpndp.link.NetlinkRequests.IFLA_AF_SPEC;
import static dev.starling.arpndp.link.NetlinkRequests.IFLA_INET_CONF;
import static dev.starling.arpndp.link.NetlinkRequests.RTMSG_BYTES;
import static dev.starling.arpndp.link.NetlinkRequests.RTM_NEWADDR;
import static dev.starling.arpndp.link.NetlinkRequests.RT_SCOPE_HOST;
import static dev.starling.arpndp.netlink.NetlinkReplyReader.BODY;
import static dev.starling.arpndp.netlink.NetlinkRequestWriter.AF_INET;
import static dev.starling.arpndp.netlink.NetlinkRequestWriter.AF_INET6;

import dev.starling.arpndp.link.HostNetwork.Address;
import dev.starling.arpndp.link.HostNetwork.Arp;
import dev.starling.arpndp.link.HostNetwork.Device;
import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.NetlinkReplyReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Collects the links, addresses and routes of one rtnetlink reply. */
final class NetlinkReply {
  static final int RTM_NEWLINK = 16;
  static final int RTM_NEWROUTE = 24;
  static final int IFLA_IFNAME = 3;
  private static final int IFF_LOOPBACK_OR_NOARP = 0x8 | 0x80;
  private static final int IFA_F_DEPRECATED = 0x20;
  private static final int IFA_F_PERMANENT = 0x80;
  static final int RTN_LOCAL = 2;
  private static final int RTA_OIF = 4;
  private static final long FOREVER = 0xffff_ffffL;

  /** Longer than the lifetime at the largest {@code detection.timeout}. */
  private static final long LIFETIME_MAX_SECONDS = 300;

  final List<Device> devices = new ArrayList<>();
  final List<Address> addresses = new ArrayList<>();
  final RoutingMessages routing = new RoutingMessages();
  final List<RouteTable.Entry> ownRoutes = new ArrayList<>();
  boolean localRoute;

  /** The sysctls of the last link. */
  final Map<Sysctl, Integer> sysctls = new EnumMap<>(Sysctl.class);

  /** The index of the link by which the route leaves; 0 without a route. */
  int egress;

  private final NetlinkReplyReader in;

  /** The caller receives each datagram into {@code buffer}. */
  NetlinkReply(ByteBuffer buffer) {
    in = new NetlinkReplyReader(buffer);
  }

  int errno() {
    return in.errno();
  }

  boolean isComplete() {
    return in.isComplete();
  }

  boolean isInterrupted() {
    return in.isInterrupted();
  }

  /** Reads the datagram in the buffer. */
  void read(int length) throws IOException {
    in.read(length, _ -> take());
  }

  private boolean take() throws NetlinkException {
    routing.take(in);
    switch (in.type()) {
      case RTM_NEWLINK -> device();
      case RTM_NEWADDR -> address();
      case RTM_NEWROUTE -> route();
      default -> {}
    }
    return true;
  }

  private void route() throws NetlinkException {
    localRoute = in.u8(BODY, 7) == RTN_LOCAL;
    egress = in.hostIntOr(in.findAfter(RTMSG_BYTES, RTA_OIF), 0);
    RouteTable.Entry own = RouteMessages.own(in);
    if (own != null) {
      ownRoutes.add(own);
    }
  }

  private void device() throws NetlinkException {
    String name = in.text(in.findAfter(IFINFOMSG_BYTES, IFLA_IFNAME));
    int families = in.findAfter(IFINFOMSG_BYTES, IFLA_AF_SPEC);
    int conf = in.find(in.find(families, AF_INET), IFLA_INET_CONF);
    // A link whose MTU is too small for IPv4 has no such settings.
    boolean inet = in.length(conf) > 0;
    boolean resolves = inet && (in.hostInt(BODY, 8) & IFF_LOOPBACK_OR_NOARP) == 0;
    Arp arp =
        inet
            ? new Arp(sysctl(conf, Sysctl.ARP_IGNORE.id), sysctl(conf, Sysctl.ARP_ANNOUNCE.id))
            : new Arp(0, 0);
    for (Sysctl each : Sysctl.values()) {
      if (in.length(conf) >= Integer.BYTES * each.id) {
        sysctls.put(each, sysctl(conf, each.id));
      }
    }
    devices.add(new Device(in.hostInt(BODY, 4), name, resolves, arp));
  }

  private int sysctl(int conf, int id) throws NetlinkException {
    return in.hostInt(conf, 4 * (id - 1));
  }

  private void address() throws NetlinkException {
    int family = in.u8(BODY, 0);
    if (family != AF_INET && family != AF_INET6) {
      return;
    }
    // With a peer address, IFA_ADDRESS is the other end.
    int local = in.findAfter(IFADDRMSG_BYTES, IFA_LOCAL);
    int ip = in.length(local) > 0 ? local : in.findAfter(IFADDRMSG_BYTES, IFA_ADDRESS);
    byte[] bytes = in.bytes(ip, 0, family == AF_INET ? 4 : 16);
    int flags = in.hostIntOr(in.findAfter(IFADDRMSG_BYTES, IFA_FLAGS), in.u8(BODY, 2));
    int times = in.findAfter(IFADDRMSG_BYTES, IFA_CACHEINFO);
    long valid = in.length(times) > 0 ? Integer.toUnsignedLong(in.hostInt(times, 4)) : FOREVER;
    int device = in.hostInt(BODY, 4);
    int marks = IFA_F_DEPRECATED | IFA_F_NOPREFIXROUTE;
    int length = Math.min(in.u8(BODY, 1), 8 * bytes.length);
    int metric = in.findAfter(IFADDRMSG_BYTES, NetlinkRequests.IFA_RT_PRIORITY);
    boolean marked =
        device == HostNetwork.LOOPBACK
            ? length == 8 * bytes.length && (flags & marks) == marks
            : in.hostIntOr(metric, 0) == NetlinkRequests.MANAGED_METRIC;
    // The speaker adopts no permanent address, which would then expire after a rollback.
    boolean managed = marked && (flags & IFA_F_PERMANENT) == 0 && valid <= LIFETIME_MAX_SECONDS;
    boolean hostScope = in.u8(BODY, 3) == RT_SCOPE_HOST;
    try {
      addresses.add(
          new Address(InetAddress.getByAddress(bytes), length, device, hostScope, managed, valid));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("4 or 16 bytes are an address", e);
    }
  }
}
