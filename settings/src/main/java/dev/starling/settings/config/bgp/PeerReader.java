package dev.starling.settings.config.bgp;

import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Timers;
import dev.starling.settings.config.NodeNames;
import dev.starling.settings.config.Section;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads one element of {@code bgp.peers}. */
final class PeerReader {
  private static final String ORIGIN = "settings";
  static final int HOLD_MIN = 3;

  private final Speakers speakers;
  private final Section bgp;
  private final BgpSettings shared;
  private final Map<String, BfdProfile> profiles;
  private boolean toldOfLocalAs;

  PeerReader(Speakers speakers, Section bgp, BgpSettings shared, Map<String, BfdProfile> profiles) {
    this.speakers = speakers;
    this.bgp = bgp;
    this.shared = shared;
    this.profiles = profiles;
  }

  /** Returns the peer; null after a fault. */
  @Nullable PeerEntry read(Section fields) {
    int before = fields.faultCount();
    SortedSet<String> nodes = NodeNames.read(fields.get(BgpTable.NODES), speakers.names());
    String passwordFile = fields.get(BgpTable.PASSWORD_FILE).text("a path");
    var selector = LabelReader.selector(fields.get(ClusterTable.PEER_SELECTOR));
    if (!speakers.onKubernetes()) {
      fields.refuseWithout("the section kubernetes", ClusterTable.PEER_SELECTOR);
    }
    ServiceIp routerId = routerId(fields);
    Neighbor neighbor = neighbor(fields);
    if (neighbor == null || fields.faultCount() > before) {
      return null;
    }
    var candidate =
        new PeerCandidate(neighbor, neighbor.localAs(), routerId, ORIGIN, sources(fields));
    return new PeerEntry(fields.path(), candidate, nodes, selector, passwordFile);
  }

  private @Nullable Neighbor neighbor(Section fields) {
    PeerAddress address = address(fields);
    String name = fields.get(BgpTable.NAME).name();
    Integer port = fields.get(BgpTable.PORT).integer();
    RemoteAs as = BgpValues.remoteAs(fields.get(BgpTable.AS));
    Long localAs = localAs(fields);
    ServiceIp router = address instanceof PeerAddress.Ip(ServiceIp ip) ? ip : null;
    ServiceIp source = BgpValues.source(fields.get(BgpTable.SOURCE), router, speakers.bind());
    Timers timers = timers(fields);
    boolean multihop = fields.flag(BgpTable.MULTIHOP);
    boolean gracefulRestart = fields.flag(BgpTable.GRACEFUL_RESTART);
    boolean dualStack = fields.flag(BgpTable.DUAL_STACK);
    BfdProfile bfd = BgpValues.bfd(fields.get(BgpTable.BFD), profiles);
    BfdReader.refuseEcho(fields.get(BgpTable.BFD), bfd, multihop);
    if (address instanceof PeerAddress.Link && (multihop || source != null)) {
      fields.fault(
          multihop ? BgpTable.MULTIHOP : BgpTable.SOURCE,
          "does not work with interface, which peers between link-local addresses",
          "remove it, or give address instead of interface");
      return null;
    }
    if (address == null || as == null || localAs == null) {
      return null;
    }
    return new Neighbor(
        name == null ? address.text() : name,
        address,
        port == null ? Neighbor.PORT : port,
        as,
        localAs,
        source,
        timers,
        null,
        multihop,
        gracefulRestart,
        dualStack,
        bfd);
  }

  private @Nullable PeerAddress address(Section fields) {
    boolean numbered = fields.has(BgpTable.ADDRESS);
    if (numbered == fields.has(BgpTable.INTERFACE)) {
      if (numbered) {
        fields.fault(
            BgpTable.INTERFACE,
            "is for an unnumbered peer, and this one has an address",
            "keep one of them; source selects the local address");
      } else {
        fields.fault(
            BgpTable.ADDRESS,
            "is missing",
            "give the router's address, or interface for an unnumbered peer");
      }
      return null;
    }
    if (numbered) {
      ServiceIp ip = BgpValues.address(fields.get(BgpTable.ADDRESS));
      return ip == null ? null : new PeerAddress.Ip(ip);
    }
    String link = fields.get(BgpTable.INTERFACE).name();
    try {
      return link == null ? null : new PeerAddress.Link(link);
    } catch (IllegalArgumentException e) {
      fields.refuse(
          BgpTable.INTERFACE, "is not a name that FRR accepts", String.valueOf(e.getMessage()));
      return null;
    }
  }

  private @Nullable Long localAs(Section fields) {
    if (fields.has(BgpTable.PEER_LOCAL_AS)) {
      return BgpValues.as(fields.get(BgpTable.PEER_LOCAL_AS));
    }
    if (!bgp.has(BgpTable.LOCAL_AS) && !toldOfLocalAs) {
      toldOfLocalAs = true;
      bgp.fault(BgpTable.LOCAL_AS, "is missing", "give the nodes' AS number, here or in each peer");
    }
    return shared.localAs();
  }

  private @Nullable ServiceIp routerId(Section fields) {
    ServiceIp own = BgpValues.routerId(fields.get(BgpTable.PEER_ROUTER_ID));
    ServiceIp common = shared.routerId();
    if (own != null && common != null && !own.equals(common)) {
      fields.refuse(
          BgpTable.PEER_ROUTER_ID,
          "differs from bgp.routerId, and a node has only one",
          "remove one of them");
    }
    return own == null ? common : own;
  }

  private Timers timers(Section fields) {
    Integer hold = BgpValues.seconds(fields.get(BgpTable.HOLD_TIME));
    Integer keepalive = BgpValues.seconds(fields.get(BgpTable.KEEPALIVE_TIME));
    Integer connect = BgpValues.seconds(fields.get(BgpTable.CONNECT_TIME));
    if (hold != null && hold > 0 && hold < HOLD_MIN) {
      fields.refuse(
          BgpTable.HOLD_TIME,
          "is shorter than BGP allows",
          "give at least 3s; for faster detection use bfd");
    } else if (hold != null && keepalive != null && keepalive >= hold) {
      fields.refuse(
          BgpTable.KEEPALIVE_TIME,
          "is not shorter than holdTime",
          "leave it out for a third of holdTime");
    } else {
      return Timers.DEFAULT.with(hold, keepalive, connect);
    }
    return Timers.DEFAULT;
  }

  private SortedMap<String, String> sources(Section section) {
    SortedMap<String, String> sources = new TreeMap<>();
    Stream.of(BgpTable.LOCAL_AS, BgpTable.ROUTER_ID)
        .filter(bgp::has)
        .forEach(setting -> sources.put(setting.name(), ORIGIN));
    BgpTable.ALL.stream()
        .filter(setting -> setting.key().startsWith("bgp.peers[]."))
        .filter(section::has)
        .forEach(setting -> sources.put(setting.name(), ORIGIN));
    return sources;
  }
}
