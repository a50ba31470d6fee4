package dev.starling.arpndp.link;

import static dev.starling.arpndp.netlink.NetlinkRequestWriter.struct;

import dev.starling.arpndp.link.HostNetwork.ManagedAddress;
import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Encodes rtnetlink requests; the names are those of rtnetlink(7). */
final class NetlinkRequests {
  static final int IFINFOMSG_BYTES = 16;
  static final int IFADDRMSG_BYTES = 8;
  static final int RTMSG_BYTES = 12;
  static final int IFLA_AF_SPEC = 26;
  static final int IFLA_INET_CONF = 1;
  static final int IFA_ADDRESS = 1;
  static final int IFA_LOCAL = 2;
  static final int IFA_CACHEINFO = 6;
  static final int IFA_FLAGS = 8;
  static final int IFA_F_NOPREFIXROUTE = 0x200;
  static final int RT_SCOPE_HOST = 254;
  static final int RTM_NEWADDR = 20;
  static final int IFA_RT_PRIORITY = 9;

  /**
   * Marks a managed address on a card, and ranks its prefix route behind that of the host's own
   * address.
   */
  static final int MANAGED_METRIC = 946;

  private static final int RTM_GETLINK = 18;
  private static final int RTM_SETLINK = 19;
  private static final int RTM_DELADDR = 21;
  private static final int RTM_GETADDR = 22;
  private static final int RTM_GETROUTE = 26;
  private static final int RTM_GETRULE = 34;
  private static final int IFLA_EXT_MASK = 29;
  private static final int RTEXT_FILTER_SKIP_STATS = 0x8;
  private static final int IFA_F_NODAD = 0x2;
  private static final int RTA_DST = 1;
  private static final int RTA_SRC = 2;
  private static final int RTA_OIF = 4;

  private NetlinkRequests() {}

  static NetlinkRequestWriter links() {
    return dump(RTM_GETLINK, struct(IFINFOMSG_BYTES))
        .hostInt(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
  }

  static NetlinkRequestWriter link(int device) {
    return new NetlinkRequestWriter()
        .message(RTM_GETLINK, NetlinkRequestWriter.ACK, struct(IFINFOMSG_BYTES).putInt(4, device))
        .hostInt(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
  }

  static NetlinkRequestWriter addresses() {
    return dump(RTM_GETADDR, struct(IFADDRMSG_BYTES));
  }

  static NetlinkRequestWriter ipv6Addresses() {
    return dump(RTM_GETADDR, struct(IFADDRMSG_BYTES).put((byte) NetlinkRequestWriter.AF_INET6));
  }

  static NetlinkRequestWriter rules(boolean ipv6) {
    return dump(RTM_GETRULE, struct(RTMSG_BYTES).put(NetlinkRequestWriter.family(ipv6)));
  }

  private static NetlinkRequestWriter dump(int type, ByteBuffer header) {
    return new NetlinkRequestWriter().message(type, NetlinkRequestWriter.DUMP, header);
  }

  static NetlinkRequestWriter route(InetAddress ip) {
    return route(ip, null);
  }

  static NetlinkRequestWriter route(InetAddress ip, @Nullable InetAddress source) {
    return route(ip, source, 0);
  }

  static NetlinkRequestWriter route(InetAddress ip, @Nullable InetAddress source, int vrf) {
    return route(ip, source, vrf, 0);
  }

  static NetlinkRequestWriter route(
      InetAddress ip, @Nullable InetAddress source, int vrf, int routeFlags) {
    byte bits = (byte) (8 * ip.getAddress().length);
    ByteBuffer header = struct(RTMSG_BYTES).put(family(ip)).put(bits);
    header.put(source == null ? 0 : bits).putInt(8, routeFlags);
    NetlinkRequestWriter out =
        new NetlinkRequestWriter()
            .message(RTM_GETROUTE, NetlinkRequestWriter.ACK, header)
            .address(RTA_DST, ip);
    if (source != null) {
      out.address(RTA_SRC, source);
    }
    return vrf == 0 ? out : out.hostInt(RTA_OIF, vrf);
  }

  static NetlinkRequestWriter setSysctl(int device, int id, int value) {
    NetlinkRequestWriter out =
        new NetlinkRequestWriter()
            .message(
                RTM_SETLINK, NetlinkRequestWriter.ACK, struct(IFINFOMSG_BYTES).putInt(4, device));
    out.nest(IFLA_AF_SPEC).nest(NetlinkRequestWriter.AF_INET).nest(IFLA_INET_CONF);
    return out.hostInt(id, value).end().end().end();
  }

  static NetlinkRequestWriter add(ManagedAddress address, int seconds, boolean replace) {
    int flags =
        NetlinkRequestWriter.ACK
            | NetlinkRequestWriter.CREATE
            | (replace ? NetlinkRequestWriter.REPLACE : NetlinkRequestWriter.EXCLUSIVE);
    NetlinkRequestWriter out = address(RTM_NEWADDR, flags, address);
    int noDad = address.ip() instanceof Inet6Address ? IFA_F_NODAD : 0;
    boolean onCard = address.device() != HostNetwork.LOOPBACK;
    // The prefix route of a /128 would outlive the address.
    boolean routed = onCard && address.prefixLength() < 128;
    out.hostInt(IFA_FLAGS, (routed ? 0 : IFA_F_NOPREFIXROUTE) | noDad);
    if (onCard) {
      out.hostInt(IFA_RT_PRIORITY, MANAGED_METRIC);
    }
    // A preferred lifetime of 0 deprecates the address, so IPv6 avoids it as a source.
    byte[] lifetimes = struct(16).putInt(address.preferred() ? seconds : 0).putInt(seconds).array();
    return out.bytes(IFA_CACHEINFO, lifetimes);
  }

  static NetlinkRequestWriter remove(ManagedAddress address) {
    return address(RTM_DELADDR, NetlinkRequestWriter.ACK, address);
  }

  /** IPv4 never selects an address with host scope as a source; IPv6 ignores the field. */
  private static NetlinkRequestWriter address(int type, int flags, ManagedAddress address) {
    int scope =
        address.device() == HostNetwork.LOOPBACK || address.ip().isLoopbackAddress()
            ? RT_SCOPE_HOST
            : 0;
    ByteBuffer header = struct(IFADDRMSG_BYTES).put(family(address.ip()));
    header
        .put((byte) address.prefixLength())
        .put((byte) 0)
        .put((byte) scope)
        .putInt(address.device());
    return new NetlinkRequestWriter()
        .message(type, flags, header)
        .address(IFA_LOCAL, address.ip())
        .address(IFA_ADDRESS, address.ip());
  }

  private static byte family(InetAddress ip) {
    return NetlinkRequestWriter.family(ip instanceof Inet6Address);
  }
}
