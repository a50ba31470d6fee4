package dev.starling.speaker.config;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.config.SpeakerSettings.Peer;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the list of speakers, and skips this node's own entry: one list serves all hosts. */
final class PeersReader {
  private final Faults faults;
  private final Values values;
  private final Addresses addresses;
  private final Self self;
  private final Map<String, Integer> lineByName = new HashMap<>();
  private final Map<InetSocketAddress, Integer> lineByAddress = new HashMap<>();
  private final SortedSet<String> nodes = new TreeSet<>();
  private boolean complete = true;

  /** This node; {@code node} is empty and {@code bind} null where the file has no good one. */
  record Self(String node, @Nullable InetAddress bind, int port) {}

  PeersReader(Faults faults, Self self) {
    this.faults = faults;
    this.values = new Values(faults);
    this.addresses = new Addresses(faults);
    this.self = self;
  }

  /** The address in the first entry of that name, or null. Notes no fault: {@link #read} does. */
  static @Nullable InetAddress addressOf(String node, Section file) {
    Faults ignored = new Faults();
    PeersReader reader = new PeersReader(ignored, new Self(node, null, 0));
    for (YamlNode item : reader.entries(file)) {
      Section section = new Section(item, "peers[].", "", ignored);
      if (node.equals(reader.name(section))) {
        return reader.address(section);
      }
    }
    return null;
  }

  /** The good names of the entries, in their order. Notes no fault. */
  static List<String> namesIn(Section file) {
    Faults ignored = new Faults();
    PeersReader reader = new PeersReader(ignored, new Self("", null, 0));
    return reader.entries(file).stream()
        .map(item -> reader.name(new Section(item, "peers[].", "", ignored)))
        .filter(Objects::nonNull)
        .distinct()
        .toList();
  }

  /** The other speakers whose entries are good; the rest is told. */
  List<Peer> read(Section file, boolean oneNodeCluster) {
    YamlNode value = file.value(Settings.PEERS);
    String path = file.pathOf(Settings.PEERS);
    nodes.add(self.node);
    if (value == null || value.isEmpty()) {
      YamlNode key = file.section(Settings.PEERS.name());
      if (!oneNodeCluster) {
        noneGiven(
            key == null ? file.node() : key, path, key == null ? "is missing" : "is an empty list");
      }
      return List.of();
    }
    int before = faults.count();
    List<YamlNode> items = entries(file);
    List<Peer> peers = new ArrayList<>();
    complete = !items.isEmpty() && !self.node.isEmpty();
    for (int i = 0; i < items.size(); i++) {
      Peer peer = peer(items.get(i), path + "[" + i + "].");
      if (peer != null) {
        peers.add(peer);
      }
    }
    if (oneNodeCluster && !peers.isEmpty()) {
      faults.add(value, path, "names peers in a one-node cluster", "remove one of the two keys");
    } else if (!oneNodeCluster && peers.isEmpty() && faults.count() == before) {
      noneGiven(value, path, "names only this node");
    } else if (peers.size() > Settings.PEERS.max()) {
      faults.add(value, path, peers.size() + " elements", "at most " + Settings.PEERS.max());
    }
    return peers;
  }

  private List<YamlNode> entries(Section file) {
    YamlNode value = file.value(Settings.PEERS);
    String path = file.pathOf(Settings.PEERS);
    return value == null ? List.of() : values.items(value, path, Settings.PEERS, 1);
  }

  /** This node and its peers, or null where the list has faults and so does not tell. */
  @Nullable SortedSet<String> knownNodes() {
    return complete ? nodes : null;
  }

  private void noneGiven(YamlNode at, String path, String problem) {
    complete = false;
    faults.add(
        at,
        path,
        problem,
        "name the other speakers, or say oneNodeCluster: true if there are none: a speaker that"
            + " takes a lost list for being alone would claim every IP");
  }

  private @Nullable Peer peer(YamlNode item, String path) {
    Section section = new Section(item, "peers[].", path, faults);
    String name = name(section);
    InetAddress address = address(section);
    YamlNode portNode = section.value(Settings.PEER_PORT);
    Integer port =
        portNode == null
            ? Integer.valueOf(self.port)
            : values.integer(portNode, section.pathOf(Settings.PEER_PORT), Settings.PEER_PORT);
    if (name == null) {
      complete = false;
    }
    if (name == null || address == null || port == null) {
      return null;
    }
    InetSocketAddress where = new InetSocketAddress(address, port);
    if (name.equals(self.node)) {
      checkOwnEntry(section, where);
      return null;
    }
    unique(section, name, where);
    return new Peer(name, where);
  }

  /** Hosts that share the list send to this entry, so it must be where this node listens. */
  private void checkOwnEntry(Section section, InetSocketAddress where) {
    YamlNode address = section.value(Settings.PEER_ADDRESS);
    YamlNode port = section.value(Settings.PEER_PORT);
    String own = "this node, " + Faults.shown(self.node) + ", ";
    if (address != null && self.bind != null && !where.getAddress().equals(self.bind)) {
      faults.add(
          address,
          section.pathOf(Settings.PEER_ADDRESS),
          own + "is listed at " + address.what() + ", but bind is " + new ServiceIp(self.bind),
          "make the two equal, or correct node if this file is from another host");
    } else if (port != null && where.getPort() != self.port) {
      faults.add(
          port,
          section.pathOf(Settings.PEER_PORT),
          own + "is listed with port " + where.getPort() + ", but listens on " + self.port,
          "give the setting port the same number");
    }
  }

  private @Nullable String name(Section section) {
    YamlNode node = section.value(Settings.PEER_NAME);
    String path = section.pathOf(Settings.PEER_NAME);
    String name = node == null ? null : values.name(node, path, Settings.PEER_NAME.max());
    if (node == null || name == null) {
      return null;
    }
    nodes.add(name);
    Integer first = lineByName.putIfAbsent(name, node.line());
    if (first != null) {
      faults.add(
          node, path, node.what() + " is given twice", "keep one of them (line " + first + ")");
    }
    return name;
  }

  private @Nullable InetAddress address(Section section) {
    YamlNode node = section.value(Settings.PEER_ADDRESS);
    String path = section.pathOf(Settings.PEER_ADDRESS);
    InetAddress address = node == null ? null : addresses.ofSpeaker(node, path);
    InetAddress bind = self.bind;
    if (node != null
        && address != null
        && bind != null
        && !address.getClass().equals(bind.getClass())) {
      String family = bind.getAddress().length == 4 ? "IPv4" : "IPv6";
      String problem = node.what() + " is of another family than bind";
      faults.add(node, path, problem, "give the peer's " + family + " address");
      return null;
    }
    return address;
  }

  private void unique(Section section, String name, InetSocketAddress where) {
    YamlNode node = section.value(Settings.PEER_ADDRESS);
    String path = section.pathOf(Settings.PEER_ADDRESS);
    if (node == null) {
      return;
    }
    Integer first = lineByAddress.putIfAbsent(where, node.line());
    if (where.getAddress().equals(self.bind)
        && where.getPort() == self.port
        && !self.node.isEmpty()) {
      faults.add(
          node,
          path,
          node.what()
              + " is this node's bind, but this node is "
              + Faults.shown(self.node)
              + ", not "
              + Faults.shown(name),
          "give node the name of this entry, or correct the address");
    } else if (first != null) {
      faults.add(
          node, path, node.what() + " is given twice", "keep one of them (line " + first + ")");
    }
  }
}
