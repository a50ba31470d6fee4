package dev.starling.settings.config;

import dev.starling.election.ServiceIp;
import dev.starling.settings.config.SpeakerSettings.Peer;
import dev.starling.settings.config.yaml.Faults;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the list of speakers, and skips this node's own entry: one list serves all hosts. */
final class PeersReader {
  private final Self self;
  private final Map<String, Integer> lineByName = new HashMap<>();
  private final Map<InetSocketAddress, Integer> lineByAddress = new HashMap<>();
  private final SortedSet<String> nodes = new TreeSet<>();
  private boolean complete = true;

  /** This node; {@code node} is empty and {@code bind} null where the file has no good one. */
  record Self(String node, @Nullable InetAddress bind, int port) {}

  PeersReader(Self self) {
    this.self = self;
  }

  /** The address in the first entry of that name, or null. Notes no fault: {@link #read} does. */
  static @Nullable InetAddress addressOf(String node, Section file) {
    return lookAhead(file)
        .filter(entry -> node.equals(entry.get(Settings.PEER_NAME).name()))
        .findFirst()
        .map(entry -> AddressReader.ofSpeaker(entry.get(Settings.PEER_ADDRESS)))
        .orElse(null);
  }

  /** The good names of the entries, in their order. Notes no fault. */
  static List<String> namesIn(Section file) {
    return lookAhead(file)
        .map(entry -> entry.get(Settings.PEER_NAME).name())
        .filter(Objects::nonNull)
        .distinct()
        .toList();
  }

  private static Stream<Section> lookAhead(Section file) {
    return file.get(Settings.PEERS).quietly().items(1).stream().map(Value::section);
  }

  /** The other speakers whose entries are good; the rest is told. */
  List<Peer> read(Section file, boolean oneNodeCluster) {
    Value value = file.get(Settings.PEERS);
    nodes.add(self.node);
    if (value.isEmpty()) {
      if (!oneNodeCluster) {
        noneGiven(
            file, file.raw(Settings.PEERS.name()) == null ? Section.MISSING : "is an empty list");
      }
      return List.of();
    }
    int before = file.faultCount();
    List<Value> items = value.items(1);
    List<Peer> peers = new ArrayList<>();
    complete = !items.isEmpty() && !self.node.isEmpty();
    for (Value item : items) {
      Peer peer = peer(item.section());
      if (peer != null) {
        peers.add(peer);
      }
    }
    if (oneNodeCluster && !peers.isEmpty()) {
      value.fault("names peers in a one-node cluster", "remove one of the two keys");
    } else if (!oneNodeCluster && peers.isEmpty() && file.faultCount() == before) {
      noneGiven(file, "names only this node");
    } else if (peers.size() > Settings.PEERS.max()) {
      value.fault(peers.size() + " elements", "at most " + Settings.PEERS.max());
    }
    return peers;
  }

  /** This node and its peers, or null where the list has faults and so does not tell. */
  @Nullable SortedSet<String> knownNodes() {
    return complete ? nodes : null;
  }

  private void noneGiven(Section file, String problem) {
    complete = false;
    file.fault(
        Settings.PEERS,
        problem,
        "name the other speakers, or say oneNodeCluster: true if there are none: a speaker that"
            + " wrongly assumed it was alone would claim every IP");
  }

  private @Nullable Peer peer(Section entry) {
    Value named = entry.get(Settings.PEER_NAME);
    String name = named.name();
    if (name == null) {
      complete = false;
    } else {
      nodes.add(name);
      named.addUnique(name, lineByName);
    }
    Value address = entry.get(Settings.PEER_ADDRESS);
    Value port = entry.get(Settings.PEER_PORT);
    InetAddress ip = address(address);
    Integer number = port.isPresent() ? port.integer() : Integer.valueOf(self.port);
    if (name == null || ip == null || number == null) {
      return null;
    }
    InetSocketAddress where = new InetSocketAddress(ip, number);
    if (name.equals(self.node)) {
      checkOwnEntry(address, port, where);
      return null;
    }
    if (ip.equals(self.bind) && number == self.port && !self.node.isEmpty()) {
      String names = Faults.shown(self.node) + ", not " + Faults.shown(name);
      address.refuse(
          "is this node's bind, but this node is " + names,
          "give node the name of this entry, or correct the address");
    } else {
      address.addUnique(where, lineByAddress);
    }
    return new Peer(name, where);
  }

  /** Hosts that share the list send to this entry, so it must be where this node listens. */
  private void checkOwnEntry(Value address, Value port, InetSocketAddress where) {
    String own = "this node, " + Faults.shown(self.node) + ", ";
    if (self.bind != null && !where.getAddress().equals(self.bind)) {
      address.fault(
          own + "is listed at " + address.what() + ", but bind is " + new ServiceIp(self.bind),
          "make the two equal, or correct node if this file is from another host");
    } else if (where.getPort() != self.port) {
      port.fault(
          own + "is listed with port " + where.getPort() + ", but listens on " + self.port,
          "give the setting port the same number");
    }
  }

  private @Nullable InetAddress address(Value value) {
    InetAddress address = AddressReader.ofSpeaker(value);
    InetAddress bind = self.bind;
    if (address != null && bind != null && !address.getClass().equals(bind.getClass())) {
      String family = bind.getAddress().length == 4 ? "IPv4" : "IPv6";
      value.refuse(
          "is not in the same address family as bind", "give the peer's " + family + " address");
      return null;
    }
    return address;
  }
}
