package dev.starling.arpndp.link;

import static dev.starling.arpndp.link.NetlinkReply.find;
import static dev.starling.arpndp.link.NetlinkReply.slice;
import static dev.starling.arpndp.link.NetlinkRequests.AF_INET;
import static dev.starling.arpndp.link.NetlinkRequests.AF_INET6;
import static dev.starling.arpndp.link.NetlinkRequests.attribute;
import static dev.starling.arpndp.link.NetlinkRequests.begin;
import static dev.starling.arpndp.link.NetlinkRequests.end;

import dev.starling.arpndp.link.RouteTable.Entry;
import dev.starling.arpndp.wire.IpAddresses;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** Encodes and parses the rtnetlink messages of a {@link RouteTable}. */
final class RouteMessages {
  private static final int RTM_DELROUTE = 25;
  private static final int RTM_GETROUTE = 26;
  private static final int NLM_F_ACK = 0x4;
  private static final int NLM_F_EXCL = 0x200;
  private static final int NLM_F_DUMP = 0x300;
  private static final int NLM_F_CREATE = 0x400;
  private static final int RTMSG_BYTES = 12;
  private static final int RTM_FLAGS_OFFSET = 16 + 8;
  private static final int RTM_F_CLONED = 0x200;
  private static final int RTM_F_FIB_MATCH = 0x2000;
  private static final int RTN_UNICAST = 1;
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

  static byte[] list(boolean ipv6) {
    ByteBuffer out = begin(RTM_GETROUTE, NLM_F_DUMP).put((byte) (ipv6 ? AF_INET6 : AF_INET));
    return end(out.putInt(0).put((byte) RouteTable.PROTOCOL).put(new byte[6]));
  }

  /** Asks for the entry of the table that a packet would take. */
  static byte[] match(InetAddress destination, @Nullable InetAddress source, int vrf) {
    byte[] request = NetlinkRequests.route(destination, source, vrf);
    ByteBuffer.wrap(request)
        .order(ByteOrder.nativeOrder())
        .putInt(RTM_FLAGS_OFFSET, RTM_F_FIB_MATCH);
    return request;
  }

  static byte[] add(Entry route, int seconds, boolean exclusive) {
    int flags = NLM_F_ACK | NLM_F_CREATE | (exclusive ? NLM_F_EXCL : 0);
    int scope = route.via() == null && !isIpv6(route) ? RT_SCOPE_LINK : 0;
    ByteBuffer out = route(begin(NetlinkReply.RTM_NEWROUTE, flags), route, scope);
    if (isIpv6(route)) {
      attribute(out, RTA_EXPIRES, 4).putInt(seconds);
    }
    return end(out);
  }

  /** The kernel compares the protocol too. */
  static byte[] remove(Entry route) {
    return end(route(begin(RTM_DELROUTE, NLM_F_ACK), route, RT_SCOPE_NOWHERE));
  }

  private static ByteBuffer route(ByteBuffer out, Entry route, int scope) {
    out.put((byte) (isIpv6(route) ? AF_INET6 : AF_INET)).put((byte) route.prefixLength());
    out.put(new byte[3]).put((byte) RouteTable.PROTOCOL).put((byte) scope).put((byte) RTN_UNICAST);
    out.putInt(route.onLink() ? RTNH_F_ONLINK : 0);
    put(out, RTA_DST, route.to());
    put(out, RTA_GATEWAY, route.via());
    put(out, RTA_PREFSRC, route.source());
    attribute(out, RTA_OIF, 4).putInt(route.device());
    attribute(out, RTA_PRIORITY, 4).putInt((int) route.metric());
    return attribute(out, RTA_TABLE, 4).putInt((int) route.table());
  }

  private static void put(ByteBuffer out, int type, @Nullable InetAddress ip) {
    if (ip != null) {
      attribute(out, type, ip.getAddress().length).put(ip.getAddress());
    }
  }

  /** Returns the route in the body of a message, or null if it is not Starling's. */
  static @Nullable Entry own(ByteBuffer body) throws NetlinkException {
    ByteBuffer header = slice(body, 0, RTMSG_BYTES);
    int bytes = header.get(0) == AF_INET ? 4 : 16;
    int length = header.get(1) & 0xff;
    if ((header.get(5) & 0xff) != RouteTable.PROTOCOL
        || (header.get(0) != AF_INET && header.get(0) != AF_INET6)
        || (header.getInt(8) & RTM_F_CLONED) != 0
        || length > Byte.SIZE * bytes) {
      return null;
    }
    ByteBuffer attributes = slice(body, RTMSG_BYTES, body.limit() - RTMSG_BYTES);
    ByteBuffer hop = attributes;
    int device = (int) number(attributes, RTA_OIF);
    int flags = header.getInt(8);
    // IPv6 lists a later route of the same metric as a second hop of this one.
    ByteBuffer hops = find(attributes, RTA_MULTIPATH);
    if (hops.hasRemaining()) {
      ByteBuffer first = slice(hops, 0, RTNEXTHOP_BYTES);
      hop = slice(hops, RTNEXTHOP_BYTES, (first.getShort(0) & 0xffff) - RTNEXTHOP_BYTES);
      flags = first.get(2);
      device = first.getInt(4);
    }
    InetAddress to = address(attributes, RTA_DST, bytes);
    return new Entry(
        to == null ? address(new byte[bytes]) : to,
        length,
        number(attributes, RTA_PRIORITY),
        number(attributes, RTA_TABLE),
        address(hop, RTA_GATEWAY, bytes),
        device,
        address(attributes, RTA_PREFSRC, bytes),
        (flags & RTNH_F_ONLINK) != 0);
  }

  private static long number(ByteBuffer attributes, int type) throws NetlinkException {
    ByteBuffer value = find(attributes, type);
    return value.hasRemaining() ? Integer.toUnsignedLong(slice(value, 0, 4).getInt(0)) : 0;
  }

  private static @Nullable InetAddress address(ByteBuffer attributes, int type, int length)
      throws NetlinkException {
    ByteBuffer value = find(attributes, type);
    if (!value.hasRemaining()) {
      return null;
    }
    byte[] bytes = new byte[length];
    slice(value, 0, length).get(bytes);
    return address(bytes);
  }

  private static InetAddress address(byte[] bytes) {
    return bytes.length == 4 ? IpAddresses.ipv4(bytes, 0) : IpAddresses.ipv6(bytes, 0);
  }
}
