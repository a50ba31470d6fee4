package dev.starling.arpndp.link;

import static dev.starling.arpndp.link.NetlinkReply.find;
import static dev.starling.arpndp.link.NetlinkReply.slice;

import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
  private static final int FRA_L3MDEV = 19;

  final Map<Integer, HostRouting.Card> cards = new HashMap<>();
  HostRouting.Type type = HostRouting.Type.UNREACHABLE;
  @Nullable InetAddress gateway;
  boolean isolatesVrfs;

  private final Set<Integer> detecting = new HashSet<>();
  private final Set<Integer> detected = new HashSet<>();
  private boolean localRuleSeen;

  void take(int messageType, ByteBuffer body) throws NetlinkException {
    switch (messageType) {
      case NetlinkReply.RTM_NEWLINK -> card(body, after(body, 16));
      case NetlinkRequests.RTM_NEWADDR -> address(slice(body, 0, 8));
      case NetlinkReply.RTM_NEWROUTE -> route(body, after(body, 12));
      case RTM_NEWRULE -> rule(body, after(body, 12));
      default -> {}
    }
  }

  Set<Integer> tentative() {
    return detecting.stream().filter(link -> !detected.contains(link)).collect(Collectors.toSet());
  }

  private void card(ByteBuffer header, ByteBuffer attributes) throws NetlinkException {
    int index = header.getInt(4);
    ByteBuffer master = find(attributes, IFLA_MASTER);
    byte[] mac = bytes(find(attributes, IFLA_ADDRESS));
    cards.put(
        index,
        new HostRouting.Card(
            index,
            text(find(attributes, NetlinkReply.IFLA_IFNAME)),
            text(find(find(attributes, IFLA_LINKINFO), IFLA_INFO_KIND)),
            master.hasRemaining() ? slice(master, 0, 4).getInt(0) : 0,
            (header.getInt(8) & IFF_RUNNING) != 0,
            mac.length == MacAddress.LENGTH ? MacAddress.read(mac, 0) : null));
  }

  private void address(ByteBuffer header) {
    if ((header.get(3) & 0xff) == RT_SCOPE_LINK) {
      int flags = header.get(2) & (IFA_F_TENTATIVE | IFA_F_OPTIMISTIC_OR_DADFAILED);
      (flags == IFA_F_TENTATIVE ? detecting : detected).add(header.getInt(4));
    }
  }

  private void route(ByteBuffer header, ByteBuffer attributes) throws NetlinkException {
    type =
        switch (header.get(7)) {
          case RTN_UNICAST -> HostRouting.Type.UNICAST;
          case NetlinkReply.RTN_LOCAL -> HostRouting.Type.LOCAL;
          default -> HostRouting.Type.OTHER;
        };
    byte[] via = bytes(find(attributes, RTA_GATEWAY));
    gateway =
        switch (via.length) {
          case 4 -> IpAddresses.ipv4(via, 0);
          case 16 -> IpAddresses.ipv6(via, 0);
          default -> null;
        };
  }

  /* The kernel lists the rules in their order. */
  private void rule(ByteBuffer header, ByteBuffer attributes) throws NetlinkException {
    localRuleSeen |= (header.get(4) & 0xff) == RT_TABLE_LOCAL;
    isolatesVrfs |= !localRuleSeen && find(attributes, FRA_L3MDEV).hasRemaining();
  }

  private static ByteBuffer after(ByteBuffer body, int headerBytes) throws NetlinkException {
    return slice(body, headerBytes, body.limit() - headerBytes);
  }

  private static String text(ByteBuffer terminated) {
    return new String(
        bytes(terminated), 0, Math.max(0, terminated.limit() - 1), StandardCharsets.UTF_8);
  }

  private static byte[] bytes(ByteBuffer payload) {
    byte[] bytes = new byte[payload.limit()];
    payload.get(0, bytes);
    return bytes;
  }
}
