package dev.starling.arpndp.link;

import static dev.starling.arpndp.link.NetlinkRequests.RTMSG_BYTES;
import static dev.starling.arpndp.netlink.NetlinkReplyReader.BODY;

import dev.starling.arpndp.link.RouteTable.Entry;
import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.NetlinkReplyReader;
import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.arpndp.wire.IpAddresses;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Encodes and parses the rtnetlink messages of a {@link RouteTable}. */
final class RouteMessages {
  private static final int RTM_DELROUTE = 25;
  private static final int RTM_GETROUTE = 26;
  private static final int RTM_F_CLONED = 0x200;
  private static final int RTM_F_FIB_MATCH = 0x2000;
  private static final int RTN_UNICAST = 1;
  private static final int RTN_THROW = 9;
  private static final int RT_SCOPE_LINK = 253;
  private static final int RT_SCOPE_NOWHERE = 255;
  private static final int RTNH_F_ONLINK = 4;
  private static final int RTNEXTHOP_BYTES = 8;
  private static final int RTA_DST = 1;
  private static final int RTA_OIF = 4;
  private static final int RTA_GATEWAY = 5;
  private static final int RTA_PRIORITY = 6;
  private static final int RTA_PREFSRC = 7;
  private static final int RTA_MULTIPATH = 9;
  private static final int RTA_TABLE = 15;
  private static final int RTA_EXPIRES = 23;

  private RouteMessages() {}

  static boolean isIpv6(Entry route) {
    return route.to() instanceof Inet6Address;
  }

  static NetlinkRequestWriter list(boolean ipv6) {
    ByteBuffer header =
        NetlinkRequestWriter.struct(RTMSG_BYTES).put(NetlinkRequestWriter.family(ipv6));
    return new NetlinkRequestWriter()
        .message(
            RTM_GETROUTE, NetlinkRequestWriter.DUMP, header.put(5, (byte) RouteTable.PROTOCOL));
  }

  /** Asks for the entry of the table that a packet would take. */
  static NetlinkRequestWriter match(
      InetAddress destination, @Nullable InetAddress source, int vrf) {
    return NetlinkRequests.route(destination, source, vrf, RTM_F_FIB_MATCH);
  }

  static NetlinkRequestWriter add(Entry route, int seconds, boolean exclusive) {
    int flags =
        NetlinkRequestWriter.ACK
            | NetlinkRequestWriter.CREATE
            | (exclusive ? NetlinkRequestWriter.EXCLUSIVE : 0);
    int scope = route.via() == null && !isIpv6(route) ? RT_SCOPE_LINK : 0;
    NetlinkRequestWriter out = route(NetlinkReply.RTM_NEWROUTE, flags, route, scope);
    return isIpv6(route) ? out.hostInt(RTA_EXPIRES, seconds) : out;
  }

  /** The kernel also matches the protocol, so only Starling's routes can be removed. */
  static NetlinkRequestWriter remove(Entry route) {
    return route(RTM_DELROUTE, NetlinkRequestWriter.ACK, route, RT_SCOPE_NOWHERE);
  }

  private static NetlinkRequestWriter route(int type, int flags, Entry route, int scope) {
    ByteBuffer header = NetlinkRequestWriter.struct(RTMSG_BYTES);
    header
        .put(NetlinkRequestWriter.family(isIpv6(route)))
        .put((byte) route.prefixLength())
        .put(new byte[3]);
    header.put((byte) RouteTable.PROTOCOL).put((byte) scope);
    header.put((byte) (!route.isOfService() && route.via() == null ? RTN_THROW : RTN_UNICAST));
    header.putInt(route.onLink() ? RTNH_F_ONLINK : 0);
    NetlinkRequestWriter out =
        new NetlinkRequestWriter().message(type, flags, header).address(RTA_DST, route.to());
    put(out, RTA_GATEWAY, route.via());
    put(out, RTA_PREFSRC, route.source());
    return out.hostInt(RTA_OIF, route.device())
        .hostInt(RTA_PRIORITY, (int) route.metric())
        .hostInt(RTA_TABLE, (int) route.table());
  }

  private static void put(NetlinkRequestWriter out, int type, @Nullable InetAddress ip) {
    if (ip != null) {
      out.address(type, ip);
    }
  }

  /** Returns the route in a message, or null if it is not Starling's. */
  static @Nullable Entry own(NetlinkReplyReader in) throws NetlinkException {
    int family = in.u8(BODY, 0);
    int bytes = family == NetlinkRequestWriter.AF_INET ? 4 : 16;
    int length = in.u8(BODY, 1);
    int flags = in.hostInt(BODY, 8);
    if (in.u8(BODY, 5) != RouteTable.PROTOCOL
        || (family != NetlinkRequestWriter.AF_INET && family != NetlinkRequestWriter.AF_INET6)
        || (flags & RTM_F_CLONED) != 0
        || length > Byte.SIZE * bytes) {
      return null;
    }
    int device = (int) number(in, RTA_OIF);
    int gateway = in.findAfter(RTMSG_BYTES, RTA_GATEWAY);
    // IPv6 lists a later route of the same metric as a second hop of this one.
    int hops = in.findAfter(RTMSG_BYTES, RTA_MULTIPATH);
    if (in.length(hops) > 0) {
      gateway = in.findBetween(hops, RTNEXTHOP_BYTES, in.hostShort(hops, 0), RTA_GATEWAY);
      flags = in.u8(hops, 2);
      device = in.hostInt(hops, 4);
    }
    InetAddress to = address(in, in.findAfter(RTMSG_BYTES, RTA_DST), bytes);
    return new Entry(
        to == null ? address(new byte[bytes]) : to,
        length,
        number(in, RTA_PRIORITY),
        number(in, RTA_TABLE),
        address(in, gateway, bytes),
        device,
        address(in, in.findAfter(RTMSG_BYTES, RTA_PREFSRC), bytes),
        (flags & RTNH_F_ONLINK) != 0);
  }

  private static long number(NetlinkReplyReader in, int type) throws NetlinkException {
    return Integer.toUnsignedLong(in.hostIntOr(in.findAfter(RTMSG_BYTES, type), 0));
  }

  private static @Nullable InetAddress address(NetlinkReplyReader in, int attribute, int length)
      throws NetlinkException {
    return in.length(attribute) == 0 ? null : address(in.bytes(attribute, 0, length));
  }

  private static InetAddress address(byte[] bytes) {
    return bytes.length == 4 ? IpAddresses.ipv4(bytes, 0) : IpAddresses.ipv6(bytes, 0);
  }
}
