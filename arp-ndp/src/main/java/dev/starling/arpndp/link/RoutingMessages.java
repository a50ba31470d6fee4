package dev.starling.arpndp.link;

import static dev.starling.arpndp.link.NetlinkRequests.IFINFOMSG_BYTES;
import static dev.starling.arpndp.link.NetlinkRequests.RTMSG_BYTES;
import static dev.starling.arpndp.netlink.NetlinkReplyReader.BODY;

import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.NetlinkReplyReader;
import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects what {@link HostRouting} needs from the messages of a {@link NetlinkReply}. */
final class RoutingMessages {
  private static final int RTM_NEWRULE = 32;
  private static final int IFLA_ADDRESS = 1;
  private static final int IFLA_MASTER = 10;
  private static final int IFLA_LINKINFO = 18;
  private static final int IFLA_INFO_KIND = 1;
  private static final int IFF_RUNNING = 0x40;
  private static final int IFA_F_OPTIMISTIC_OR_DADFAILED = 0x4 | 0x8;
  private static final int IFA_F_TENTATIVE = 0x40;
  private static final int RT_SCOPE_LINK = 253;
  private static final int RT_TABLE_LOCAL = 255;
  private static final int RTN_UNICAST = 1;
  private static final int RTA_GATEWAY = 5;
  private static final int RT_TABLE_MAIN = 254;
  private static final int FRA_SUPPRESS_PREFIXLEN = 14;
  private static final int FRA_L3MDEV = 19;

  final Map<Integer, HostRouting.Card> cards = new HashMap<>();
  HostRouting.Type type = HostRouting.Type.UNREACHABLE;
  @Nullable InetAddress gateway;
  boolean isolatesVrfs;
  boolean suppressesDefault;

  private final Set<Integer> detecting = new HashSet<>();
  private final Set<Integer> detected = new HashSet<>();
  private boolean localRuleSeen;

  void take(NetlinkReplyReader in) throws NetlinkException {
    switch (in.type()) {
      case NetlinkReply.RTM_NEWLINK -> card(in);
      case NetlinkRequests.RTM_NEWADDR -> address(in);
      case NetlinkReply.RTM_NEWROUTE -> route(in);
      case RTM_NEWRULE -> rule(in);
      default -> {}
    }
  }

  Set<Integer> tentative() {
    return detecting.stream().filter(link -> !detected.contains(link)).collect(Collectors.toSet());
  }

  private void card(NetlinkReplyReader in) throws NetlinkException {
    int index = in.hostInt(BODY, 4);
    int mac = in.findAfter(IFINFOMSG_BYTES, IFLA_ADDRESS);
    int kind = in.find(in.findAfter(IFINFOMSG_BYTES, IFLA_LINKINFO), IFLA_INFO_KIND);
    cards.put(
        index,
        new HostRouting.Card(
            index,
            in.text(in.findAfter(IFINFOMSG_BYTES, NetlinkReply.IFLA_IFNAME)),
            in.length(kind) == 0 ? "" : in.text(kind),
            in.hostIntOr(in.findAfter(IFINFOMSG_BYTES, IFLA_MASTER), 0),
            (in.hostInt(BODY, 8) & IFF_RUNNING) != 0,
            in.length(mac) == MacAddress.LENGTH ? MacAddress.read(in.bytes(mac), 0) : null));
  }

  private void address(NetlinkReplyReader in) throws NetlinkException {
    if (in.u8(BODY, 3) == RT_SCOPE_LINK) {
      int flags = in.u8(BODY, 2) & (IFA_F_TENTATIVE | IFA_F_OPTIMISTIC_OR_DADFAILED);
      (flags == IFA_F_TENTATIVE ? detecting : detected).add(in.hostInt(BODY, 4));
    }
  }

  private void route(NetlinkReplyReader in) throws NetlinkException {
    type =
        switch (in.u8(BODY, 7)) {
          case RTN_UNICAST -> HostRouting.Type.UNICAST;
          case NetlinkReply.RTN_LOCAL -> HostRouting.Type.LOCAL;
          default -> HostRouting.Type.OTHER;
        };
    int via = in.findAfter(RTMSG_BYTES, RTA_GATEWAY);
    gateway =
        switch (in.length(via)) {
          case 4 -> IpAddresses.ipv4(in.bytes(via), 0);
          case 16 -> IpAddresses.ipv6(in.bytes(via), 0);
          default -> null;
        };
  }

  /* The kernel lists the rules in their order. */
  private void rule(NetlinkReplyReader in) throws NetlinkException {
    suppressesDefault |=
        in.u8(BODY, 4) == RT_TABLE_MAIN
            && in.hostIntOr(in.findAfter(RTMSG_BYTES, FRA_SUPPRESS_PREFIXLEN), -1) == 0;
    localRuleSeen |= in.u8(BODY, 4) == RT_TABLE_LOCAL;
    isolatesVrfs |= !localRuleSeen && in.length(in.findAfter(RTMSG_BYTES, FRA_L3MDEV)) > 0;
  }
}
