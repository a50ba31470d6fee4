package dev.starling.frr.commands;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Routing;
import dev.starling.frr.model.StaticBfdPeer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of bfdd. A peer with an address is a peer of bfdd itself, which needs no zebra.
 * An unnumbered one has only a profile here, and bgpd asks for its session.
 */
public final class BfdDiffer implements Differ {
  /** Finds the local address that bfdd demands for a multihop session. */
  public interface Sources {
    /** Returns the address that this node sends from to the peer; null without a route. */
    @Nullable ServiceIp towards(ServiceIp peer);
  }

  private static final String GATE = "gate";
  private static final String CLOSED = "shutdown";
  private static final String OPEN = "no shutdown";
  private static final String TTL = "ttl";
  private static final String NO_TTL = "no minimum-ttl";

  /** bfdd has one session for each of these. */
  private record Key(PeerAddress address, boolean multihop) {}

  /** A peer or a profile: the line that opens it, and the command for each of its settings. */
  private record Block(String header, Map<String, String> settings) {
    List<String> context() {
      return List.of("bfd", header);
    }
  }

  private final Sources sources;
  private final Map<Key, Block> applied = new LinkedHashMap<>();

  /** Kept for the life of a session, which a route that flaps must not change. */
  private final Map<Key, ServiceIp> foundSources = new HashMap<>();

  private final List<String> omissions = new ArrayList<>();

  public BfdDiffer(Sources sources) {
    this.sources = sources;
  }

  static String profileName(PeerAddress link) {
    return "ON-" + link.text();
  }

  @Override
  public List<Step> next(Routing desired, Predicate<Step> allowed) {
    Map<Key, Block> wanted = wanted(desired);
    List<Step> closing = new ArrayList<>();
    List<Step> others = new ArrayList<>();
    applied.forEach(
        (key, block) -> {
          Block target = wanted.get(key);
          if (target == null || !target.header.equals(block.header)) {
            closing.add(remove(key, block));
            return;
          }
          target.settings.forEach(
              (name, command) -> {
                if (!command.equals(block.settings.get(name))) {
                  (command.equals(CLOSED) ? closing : others).add(set(block, name, command));
                }
              });
        });
    wanted.forEach(
        (key, block) -> {
          if (!applied.containsKey(key)) {
            others.add(add(key, block));
          }
        });
    List<Step> urgent = closing.stream().filter(allowed).toList();
    return urgent.isEmpty() ? others.stream().filter(allowed).toList() : urgent;
  }

  @Override
  public List<String> omissions() {
    return List.copyOf(omissions);
  }

  private static Step set(Block block, String name, String command) {
    return Step.of(block.context(), command, () -> block.settings.put(name, command));
  }

  /** A new session is shut down at once, and opens after its other settings. */
  private Step add(Key key, Block block) {
    Map<String, String> settings = new HashMap<>(Map.of(TTL, NO_TTL));
    List<String> commands = new ArrayList<>();
    if (block.settings.containsKey(GATE)) {
      settings.put(GATE, CLOSED);
      commands.add(CLOSED);
    }
    return new Step(
        block.context(),
        commands,
        List.of("bfd", "no " + block.header),
        () -> applied.put(key, new Block(block.header, settings)));
  }

  /** Tells the router first, which then takes the end of the session for no failure. */
  private Step remove(Key key, Block block) {
    return OPEN.equals(block.settings.get(GATE))
        ? set(block, GATE, CLOSED)
        : Step.of(List.of("bfd"), "no " + block.header, () -> applied.remove(key));
  }

  private Map<Key, Block> wanted(Routing desired) {
    omissions.clear();
    Map<Key, StaticBfdPeer> peers = new LinkedHashMap<>();
    Map<Key, Block> blocks = new LinkedHashMap<>();
    for (Neighbor neighbor : desired.router().neighbors()) {
      BfdProfile profile = neighbor.bfd();
      Key key = new Key(neighbor.address(), neighbor.multihop());
      if (profile != null && neighbor.address() instanceof PeerAddress.Ip ip) {
        peers.put(key, new StaticBfdPeer(ip, neighbor.source(), neighbor.multihop(), profile));
      } else if (profile != null) {
        String header = "profile " + profileName(neighbor.address());
        blocks.put(new Key(neighbor.address(), false), new Block(header, settings(profile, false)));
      }
    }
    // Where BGP shares the session, the static entry and its gate decide.
    List<Key> gated = new ArrayList<>();
    for (StaticBfdPeer peer : desired.router().staticBfd()) {
      gated.add(new Key(peer.address(), peer.multihop()));
      peers.put(gated.getLast(), peer);
    }
    foundSources.keySet().retainAll(peers.keySet());
    peers.forEach(
        (key, peer) -> {
          String header = header(key, peer);
          if (header != null) {
            Map<String, String> settings = settings(peer.profile(), peer.multihop());
            settings.put(GATE, desired.serving() || !gated.contains(key) ? OPEN : CLOSED);
            blocks.put(key, new Block(header, settings));
          }
        });
    return blocks;
  }

  private @Nullable String header(Key key, StaticBfdPeer peer) {
    ServiceIp source = peer.source();
    if (source == null && peer.multihop()) {
      source = foundSources.computeIfAbsent(key, _ -> sources.towards(peer.address().ip()));
      if (source == null) {
        omissions.add(
            "no multihop BFD with " + peer.address().text() + ": this node has no route to it");
        return null;
      }
    }
    return "peer "
        + peer.address().text()
        + (peer.multihop() ? " multihop" : "")
        + (source == null ? "" : " local-address " + source.text());
  }

  /** bfdd has echo only for one hop, and a minimum TTL only for several. */
  private static Map<String, String> settings(BfdProfile profile, boolean multihop) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("receive", "receive-interval " + profile.receiveMillis());
    settings.put("transmit", "transmit-interval " + profile.transmitMillis());
    settings.put("multiplier", "detect-multiplier " + profile.multiplier());
    settings.put("passive", profile.passive() ? "passive-mode" : "no passive-mode");
    if (multihop) {
      Integer ttl = profile.minimumTtl();
      settings.put(TTL, ttl == null ? NO_TTL : "minimum-ttl " + ttl);
    } else {
      settings.put("echoTransmit", "echo transmit-interval " + profile.echoMillis());
      settings.put("echoReceive", "echo receive-interval " + profile.echoMillis());
      settings.put("echo", profile.echo() ? "echo-mode" : "no echo-mode");
    }
    return settings;
  }
}
