package dev.starling.arpndp.link;

import dev.starling.arpndp.link.HostNetwork.Lease;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** Encodes rtnetlink requests; the names are those of rtnetlink(7). */
final class NetlinkRequests {
  static final int AF_INET = 2;
  static final int AF_INET6 = 10;
  static final int IFLA_AF_SPEC = 26;
  static final int IFLA_INET_CONF = 1;
  static final int IPV4_DEVCONF_ARP_ANNOUNCE = 18;
  static final int IPV4_DEVCONF_ARP_IGNORE = 19;
  static final int IFA_ADDRESS = 1;
  static final int IFA_LOCAL = 2;
  static final int IFA_CACHEINFO = 6;
  static final int IFA_FLAGS = 8;
  static final int IFA_F_NOPREFIXROUTE = 0x200;
  static final int RT_SCOPE_HOST = 254;
  static final int RTM_NEWADDR = 20;
  static final int IFA_RT_PRIORITY = 9;

  /** Marks a lease on a card, and ranks its prefix route behind that of the host's own address. */
  static final int LEASE_METRIC = 946;

  private static final int RTM_GETLINK = 18;
  private static final int RTM_SETLINK = 19;
  private static final int RTM_DELADDR = 21;
  private static final int RTM_GETADDR = 22;
  private static final int RTM_GETROUTE = 26;
  private static final int RTM_GETRULE = 34;
  private static final int NLM_F_REQUEST = 0x1;
  private static final int NLM_F_ACK = 0x4;
  private static final int NLM_F_REPLACE = 0x100;
  private static final int NLM_F_EXCL = 0x200;
  private static final int NLM_F_DUMP = 0x300;
  private static final int NLM_F_CREATE = 0x400;
  private static final int NLA_F_NESTED = 0x8000;
  private static final int IFLA_EXT_MASK = 29;
  private static final int RTEXT_FILTER_SKIP_STATS = 0x8;
  private static final int IPV4_DEVCONF_PROMOTE_SECONDARIES = 20;
  private static final int IFA_F_NODAD = 0x2;
  private static final int RTA_DST = 1;
  private static final int RTA_SRC = 2;
  private static final int RTA_OIF = 4;

  private NetlinkRequests() {}

  static byte[] links() {
    ByteBuffer out = begin(RTM_GETLINK, NLM_F_DUMP).put(new byte[16]);
    attribute(out, IFLA_EXT_MASK, 4).putInt(RTEXT_FILTER_SKIP_STATS);
    return end(out);
  }

  static byte[] addresses() {
    return end(begin(RTM_GETADDR, NLM_F_DUMP).put(new byte[8]));
  }

  static byte[] ipv6Addresses() {
    return end(begin(RTM_GETADDR, NLM_F_DUMP).put((byte) AF_INET6).put(new byte[7]));
  }

  static byte[] rules(boolean ipv6) {
    byte family = (byte) (ipv6 ? AF_INET6 : AF_INET);
    return end(begin(RTM_GETRULE, NLM_F_DUMP).put(family).put(new byte[11]));
  }

  static byte[] route(InetAddress ip) {
    return route(ip, null);
  }

  static byte[] route(InetAddress ip, @Nullable InetAddress source) {
    return route(ip, source, 0);
  }

  static byte[] route(InetAddress ip, @Nullable InetAddress source, int vrf) {
    byte[] bytes = ip.getAddress();
    ByteBuffer out = begin(RTM_GETROUTE, NLM_F_ACK);
    out.put(family(ip)).put((byte) (8 * bytes.length));
    out.put((byte) (source == null ? 0 : 8 * bytes.length)).put(new byte[9]);
    attribute(out, RTA_DST, bytes.length).put(bytes);
    if (source != null) {
      attribute(out, RTA_SRC, bytes.length).put(source.getAddress());
    }
    if (vrf != 0) {
      attribute(out, RTA_OIF, 4).putInt(vrf);
    }
    return end(out);
  }

  private static ByteBuffer sysctls(int device, int count) {
    ByteBuffer out = begin(RTM_SETLINK, NLM_F_ACK).putInt(0).putInt(device).putLong(0);
    attribute(out, IFLA_AF_SPEC | NLA_F_NESTED, 8 * count + 8);
    attribute(out, AF_INET | NLA_F_NESTED, 8 * count + 4);
    return attribute(out, IFLA_INET_CONF | NLA_F_NESTED, 8 * count);
  }

  static byte[] promoteSecondaries(int device) {
    return end(attribute(sysctls(device, 1), IPV4_DEVCONF_PROMOTE_SECONDARIES, 4).putInt(1));
  }

  static byte[] setArp(int device, HostNetwork.Arp arp) {
    ByteBuffer out = sysctls(device, 2);
    attribute(out, IPV4_DEVCONF_ARP_IGNORE, 4).putInt(arp.ignore());
    attribute(out, IPV4_DEVCONF_ARP_ANNOUNCE, 4).putInt(arp.announce());
    return end(out);
  }

  static byte[] add(Lease lease, int seconds, boolean replace) {
    int flags = NLM_F_ACK | NLM_F_CREATE | (replace ? NLM_F_REPLACE : NLM_F_EXCL);
    ByteBuffer out = address(begin(RTM_NEWADDR, flags), lease);
    int noDad = lease.ip() instanceof Inet6Address ? IFA_F_NODAD : 0;
    boolean onCard = lease.device() != HostNetwork.LOOPBACK;
    // The route of a single IPv6 address would outlive it.
    boolean routed = onCard && lease.prefixLength() < 128;
    attribute(out, IFA_FLAGS, 4).putInt((routed ? 0 : IFA_F_NOPREFIXROUTE) | noDad);
    if (onCard) {
      attribute(out, IFA_RT_PRIORITY, 4).putInt(LEASE_METRIC);
    }
    // A preferred lifetime of 0 deprecates the address, so IPv6 avoids it as a source.
    attribute(out, IFA_CACHEINFO, 16)
        .putInt(lease.preferred() ? seconds : 0)
        .putInt(seconds)
        .putLong(0);
    return end(out);
  }

  static byte[] remove(Lease lease) {
    return end(address(begin(RTM_DELADDR, NLM_F_ACK), lease));
  }

  /** IPv4 never selects an address with host scope as a source; IPv6 ignores the field. */
  private static ByteBuffer address(ByteBuffer out, Lease lease) {
    byte[] bytes = lease.ip().getAddress();
    int scope = lease.device() == HostNetwork.LOOPBACK ? RT_SCOPE_HOST : 0;
    out.put(family(lease.ip())).put((byte) lease.prefixLength()).put((byte) 0).put((byte) scope);
    out.putInt(lease.device());
    attribute(out, IFA_LOCAL, bytes.length).put(bytes);
    return attribute(out, IFA_ADDRESS, bytes.length).put(bytes);
  }

  private static byte family(InetAddress ip) {
    return (byte) (ip instanceof Inet6Address ? AF_INET6 : AF_INET);
  }

  static ByteBuffer begin(int type, int flags) {
    ByteBuffer out = ByteBuffer.allocate(128).order(ByteOrder.nativeOrder());
    return out.putInt(0)
        .putShort((short) type)
        .putShort((short) (flags | NLM_F_REQUEST))
        .putLong(0);
  }

  static ByteBuffer attribute(ByteBuffer out, int type, int payloadBytes) {
    return out.putShort((short) (4 + payloadBytes)).putShort((short) type);
  }

  static byte[] end(ByteBuffer out) {
    byte[] message = new byte[out.position()];
    out.putInt(0, message.length).get(0, message);
    return message;
  }
}
