package dev.starling.speaker.config.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Timers;
import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.core.bgp.plan.BgpSettings;
import dev.starling.speaker.core.bgp.plan.PeerCandidate;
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

  private final Faults faults;
  private final BgpValues values;
  private final Speakers speakers;
  private final Fields bgp;
  private final BgpSettings shared;
  private final Map<String, BfdProfile> profiles;
  private boolean toldOfLocalAs;

  PeerReader(
      Faults faults,
      Speakers speakers,
      Fields bgp,
      BgpSettings shared,
      Map<String, BfdProfile> profiles) {
    this.faults = faults;
    this.values = new BgpValues(faults);
    this.speakers = speakers;
    this.bgp = bgp;
    this.shared = shared;
    this.profiles = profiles;
  }

  /** Returns the peer; null after a fault. */
  @Nullable PeerEntry read(Section section, String path) {
    int before = faults.count();
    Fields fields = new Fields(section, faults);
    SortedSet<String> nodes = fields.nodes(BgpTable.NODES, speakers.names());
    String passwordFile = fields.text(BgpTable.PASSWORD_FILE, "a path");
    var selector = new LabelReader(faults).selector(fields, ClusterTable.PEER_SELECTOR);
    if (!speakers.onKubernetes()) {
      fields.refuseWithout("the section kubernetes", ClusterTable.PEER_SELECTOR);
    }
    ServiceIp routerId = routerId(fields);
    Neighbor neighbor = neighbor(fields);
    if (neighbor == null || faults.count() > before) {
      return null;
    }
    var candidate =
        new PeerCandidate(neighbor, neighbor.localAs(), routerId, ORIGIN, sources(section));
    return new PeerEntry(path, candidate, nodes, selector, passwordFile);
  }

  private @Nullable Neighbor neighbor(Fields fields) {
    PeerAddress address = address(fields);
    String name = fields.name(BgpTable.NAME);
    Integer port = fields.integer(BgpTable.PORT);
    RemoteAs as = values.remoteAs(fields, BgpTable.AS);
    Long localAs = localAs(fields);
    ServiceIp router = address instanceof PeerAddress.Ip(ServiceIp ip) ? ip : null;
    ServiceIp source = values.source(fields, BgpTable.SOURCE, router, speakers.bind());
    Timers timers = timers(fields);
    boolean multihop = fields.isSet(BgpTable.MULTIHOP);
    boolean gracefulRestart = fields.isSet(BgpTable.GRACEFUL_RESTART);
    boolean dualStack = fields.isSet(BgpTable.DUAL_STACK);
    BfdProfile bfd = values.bfd(fields, BgpTable.BFD, profiles);
    BfdReader.refuseEcho(fields, BgpTable.BFD, bfd, multihop);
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

  private @Nullable PeerAddress address(Fields fields) {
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
      ServiceIp ip = values.address(fields, BgpTable.ADDRESS);
      return ip == null ? null : new PeerAddress.Ip(ip);
    }
    String link = fields.name(BgpTable.INTERFACE);
    try {
      return link == null ? null : new PeerAddress.Link(link);
    } catch (IllegalArgumentException e) {
      fields.refuse(
          BgpTable.INTERFACE, "is no name that FRR takes", String.valueOf(e.getMessage()));
      return null;
    }
  }

  private @Nullable Long localAs(Fields fields) {
    if (fields.has(BgpTable.PEER_LOCAL_AS)) {
      return values.as(fields, BgpTable.PEER_LOCAL_AS);
    }
    if (!bgp.has(BgpTable.LOCAL_AS) && !toldOfLocalAs) {
      toldOfLocalAs = true;
      bgp.fault(BgpTable.LOCAL_AS, "is missing", "give the nodes' AS number, here or in each peer");
    }
    return shared.localAs();
  }

  private @Nullable ServiceIp routerId(Fields fields) {
    ServiceIp own = values.routerId(fields, BgpTable.PEER_ROUTER_ID);
    ServiceIp common = shared.routerId();
    if (own != null && common != null && !own.equals(common)) {
      fields.refuse(
          BgpTable.PEER_ROUTER_ID,
          "differs from bgp.routerId, and a node has only one",
          "remove one of them");
    }
    return own == null ? common : own;
  }

  private Timers timers(Fields fields) {
    Integer hold = values.seconds(fields, BgpTable.HOLD_TIME);
    Integer keepalive = values.seconds(fields, BgpTable.KEEPALIVE_TIME);
    Integer connect = values.seconds(fields, BgpTable.CONNECT_TIME);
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
        .filter(setting -> section.value(setting) != null)
        .forEach(setting -> sources.put(setting.name(), ORIGIN));
    return sources;
  }
}
