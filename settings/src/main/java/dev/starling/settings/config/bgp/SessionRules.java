package dev.starling.settings.config.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Router;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.yaml.Faults;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that the sessions of each node fit together, so that one file serves all nodes. */
final class SessionRules {
  private final Speakers speakers;
  private final IdentityHashMap<PeerEntry, Section> peers = new IdentityHashMap<>();
  private final IdentityHashMap<StaticEntry, Section> statics = new IdentityHashMap<>();
  private final Set<Section> refused = new HashSet<>();

  SessionRules(Speakers speakers) {
    this.speakers = speakers;
  }

  void add(PeerEntry entry, Section fields) {
    peers.put(entry, fields);
    if (entry.neighbor().address() instanceof PeerAddress.Ip(ServiceIp router)) {
      checkRouter(fields, BgpTable.ADDRESS, router, entry.nodes());
    }
    checkSource(fields, BgpTable.SOURCE, entry.neighbor().source(), entry.nodes());
  }

  void add(StaticEntry entry, Section fields) {
    statics.put(entry, fields);
    checkRouter(fields, BgpTable.STATIC_ADDRESS, entry.peer().address().ip(), entry.nodes());
    checkSource(fields, BgpTable.STATIC_SOURCE, entry.peer().source(), entry.nodes());
  }

  private void checkRouter(
      Section fields, Setting setting, ServiceIp router, @Nullable Set<String> nodes) {
    String node = speakers.at(router);
    if (node != null && (nodes == null || nodes.contains(node))) {
      refuse(
          fields,
          setting,
          "is the address of the node " + Faults.shown(node) + ", which would peer with itself",
          "give the router's address; the speakers belong under the top-level peers");
    }
  }

  /* Without nodes the file may be this host's alone, so its own address is in order. */
  private void checkSource(
      Section fields, Setting setting, @Nullable ServiceIp source, @Nullable Set<String> nodes) {
    String node = source == null ? null : speakers.at(source);
    if (node == null || BgpValues.isBind(fields.get(setting))) {
      return;
    }
    if (!Set.of(node).equals(nodes == null ? Set.of(speakers.node()) : nodes)) {
      refuse(
          fields,
          setting,
          "is the address of the node " + Faults.shown(node) + ", which other nodes cannot use",
          "write source: bind, or give each node an entry with nodes");
    }
  }

  /** Checks every node that the file names. */
  void check(BgpSection section) {
    Set<String> nodes =
        new TreeSet<>(Objects.requireNonNullElse(speakers.names(), Set.of(speakers.node())));
    Stream.concat(
            section.peers().stream().map(PeerEntry::nodes),
            section.staticBfd().stream().map(StaticEntry::nodes))
        .filter(Objects::nonNull)
        .forEach(nodes::addAll);
    for (String node : nodes) {
      // Which selectors hold is known only in the cluster.
      List<PeerEntry> own =
          section.peersOf(node).stream().filter(peer -> peer.selector().isEmpty()).toList();
      checkPeers(own, node);
      checkStatic(
          section.staticBfd().stream().filter(entry -> entry.appliesTo(node)).toList(), own, node);
    }
  }

  private void checkPeers(List<PeerEntry> own, String node) {
    for (int i = 0; i < Math.min(own.size(), Router.PEERS_MAX); i++) {
      for (PeerEntry earlier : own.subList(0, i)) {
        checkPair(earlier, own.get(i), node);
      }
    }
    if (own.size() > Router.PEERS_MAX) {
      PeerEntry extra = own.get(Router.PEERS_MAX);
      tooMany(Objects.requireNonNull(peers.get(extra)), addressOf(extra), node);
    }
  }

  private void checkPair(PeerEntry earlier, PeerEntry entry, String node) {
    Section fields = Objects.requireNonNull(peers.get(entry));
    Neighbor first = earlier.neighbor();
    Neighbor second = entry.neighbor();
    ServiceIp firstId = earlier.candidate().routerId();
    ServiceIp secondId = entry.candidate().routerId();
    if (first.address().equals(second.address())) {
      refuse(
          fields,
          addressOf(entry),
          "is " + inBoth(earlier, node),
          "keep one of them, or give them different nodes");
    } else if (first.name().equals(second.name())) {
      refuse(
          fields,
          BgpTable.NAME,
          "is " + inBoth(earlier, node),
          "give each peer of a node its own name");
    } else if (firstId != null && secondId != null && !firstId.equals(secondId)) {
      refuse(
          fields,
          BgpTable.PEER_ROUTER_ID,
          "is not " + inBoth(earlier, node),
          "give a node one router ID");
    } else if (earlier.isInternal() && entry.isInternal() && first.localAs() != second.localAs()) {
      refuse(
          fields,
          BgpTable.PEER_LOCAL_AS,
          "is not " + inBoth(earlier, node),
          "give the iBGP peers of a node one local AS");
    }
  }

  private static String inBoth(PeerEntry earlier, String node) {
    return "the same as in "
        + earlier.path()
        + ", and the node "
        + Faults.shown(node)
        + " has both peers";
  }

  private void checkStatic(List<StaticEntry> own, List<PeerEntry> bgpPeers, String node) {
    Set<PeerAddress> withBfd =
        bgpPeers.stream()
            .map(PeerEntry::neighbor)
            .filter(peer -> peer.bfd() != null)
            .map(Neighbor::address)
            .collect(Collectors.toSet());
    Set<PeerAddress> seen = new HashSet<>();
    Setting setting = BgpTable.STATIC_ADDRESS;
    for (StaticEntry entry : own) {
      Section fields = Objects.requireNonNull(statics.get(entry));
      if (!seen.add(entry.peer().address())) {
        refuse(
            fields,
            setting,
            "is given twice for the node " + Faults.shown(node),
            "keep one of them, or give them different nodes");
      } else if (withBfd.contains(entry.peer().address())) {
        refuse(
            fields,
            setting,
            "is also a BGP peer with bfd, and two hosts have only one BFD session",
            "remove bfd from that peer, or this entry");
      } else if (seen.size() > Router.PEERS_MAX) {
        tooMany(fields, setting, node);
        return;
      }
    }
  }

  private void tooMany(Section fields, Setting setting, String node) {
    refuse(
        fields,
        setting,
        "is one router too many for the node " + Faults.shown(node),
        "give a node at most " + Router.PEERS_MAX);
  }

  private static Setting addressOf(PeerEntry entry) {
    return entry.neighbor().address() instanceof PeerAddress.Ip
        ? BgpTable.ADDRESS
        : BgpTable.INTERFACE;
  }

  /* An entry for many nodes gets one fault. */
  private void refuse(Section fields, Setting setting, String problem, String remedy) {
    if (refused.add(fields)) {
      fields.fault(setting, problem, remedy);
    }
  }
}
