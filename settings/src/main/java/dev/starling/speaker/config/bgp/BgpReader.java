package dev.starling.speaker.config.bgp;

import dev.starling.frr.model.BfdProfile;
import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import dev.starling.speaker.core.bgp.plan.BgpSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the section {@code bgp}. */
public final class BgpReader {
  private static final String PEER_EXAMPLE = "{address: 192.0.2.1, as: 65000}";

  private final Faults faults;
  private final BgpValues values;
  private final Speakers speakers;
  private final SessionRules rules;

  /** Null after a fault, so that the services are not blamed for a peer that is left out. */
  private @Nullable BgpSection complete;

  public BgpReader(Faults faults, Speakers speakers) {
    this.faults = faults;
    this.values = new BgpValues(faults);
    this.speakers = speakers;
    this.rules = new SessionRules(speakers);
  }

  /** Returns the section. {@code socketsVariable} is null if that variable is not set. */
  public BgpSection read(Section file, @Nullable String socketsVariable) {
    int before = faults.count();
    YamlNode node = file.section("bgp");
    Section section =
        node == null && socketsVariable == null
            ? null
            : values.section(
                node, "bgp.", "bgp", "{localAs: 65001, peers: [" + PEER_EXAMPLE + "]}");
    BgpSection result = section == null ? BgpSection.NONE : section(section, socketsVariable);
    complete = faults.count() == before ? result : null;
    return result;
  }

  /** Returns the names of the peers of all nodes; null if the section has faults. */
  public @Nullable Set<String> peerNames() {
    return complete == null
        ? null
        : complete.peers().stream()
            .map(peer -> peer.neighbor().name())
            .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the rules that services must follow to be reached through this section's routers. */
  public RouteRules routeRules() {
    return new RouteRules(faults, complete);
  }

  private BgpSection section(Section section, @Nullable String socketsVariable) {
    Fields fields = new Fields(section, faults);
    var shared =
        new BgpSettings(
            true,
            values.as(fields, BgpTable.LOCAL_AS),
            values.routerId(fields, BgpTable.ROUTER_ID),
            Objects.requireNonNullElse(fields.integer(BgpTable.LISTEN_PORT), 0),
            fields.isSet(BgpTable.FAST_WITHDRAWAL),
            Objects.requireNonNullElse(
                values.duration(fields, BgpTable.ANNOUNCE_DELAY), Duration.ZERO),
            List.of(),
            List.of());
    SortedMap<String, BfdProfile> profiles = new BfdReader(faults, speakers).profiles(fields);
    var result =
        new BgpSection(
            shared,
            frr(section, socketsVariable),
            profiles,
            peers(fields, shared, profiles),
            staticBfd(fields, profiles),
            new DiscoveryReader(faults, speakers, shared, profiles).read(fields));
    rules.check(result);
    return result;
  }

  private List<PeerEntry> peers(Fields bgp, BgpSettings shared, Map<String, BfdProfile> profiles) {
    PeerReader reader = new PeerReader(faults, speakers, bgp, shared, profiles);
    List<YamlNode> items = values.entries(bgp, BgpTable.PEERS);
    List<PeerEntry> peers = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      String path = bgp.path(BgpTable.PEERS) + "[" + i + "]";
      Section section = values.section(items.get(i), "bgp.peers[].", path, PEER_EXAMPLE);
      PeerEntry peer = section == null ? null : reader.read(section, path);
      if (section != null && peer != null) {
        peers.add(peer);
        rules.add(peer, new Fields(section, faults));
      }
    }
    return peers;
  }

  private List<StaticEntry> staticBfd(Fields bgp, Map<String, BfdProfile> profiles) {
    BfdReader reader = new BfdReader(faults, speakers);
    List<YamlNode> items = values.entries(bgp, BgpTable.STATIC_BFD);
    List<StaticEntry> entries = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      String path = bgp.path(BgpTable.STATIC_BFD) + "[" + i + "]";
      Section section =
          values.section(items.get(i), "bgp.staticBfd[].", path, "{address: 192.0.2.1}");
      Fields fields = section == null ? null : new Fields(section, faults);
      StaticEntry entry = fields == null ? null : reader.session(fields, profiles);
      if (fields != null && entry != null) {
        entries.add(entry);
        rules.add(entry, fields);
      }
    }
    return entries;
  }

  private FrrSettings frr(Section bgp, @Nullable String variable) {
    FrrSettings defaults = FrrSettings.DEFAULT;
    Duration timeout = values.duration(new Fields(bgp, faults), BgpTable.GUARD_TIMEOUT);
    Section section =
        values.section(bgp.section("frr"), "bgp.frr.", "bgp.frr", "{programs: /usr/lib/frr}");
    if (section == null) {
      return defaults;
    }
    Fields fields = new Fields(section, faults);
    String sockets = folder(fields, BgpTable.SOCKETS);
    boolean external = Objects.requireNonNullElse(fields.flag(BgpTable.EXTERNAL), variable != null);
    if (!fields.has(BgpTable.SOCKETS) && variable != null) {
      sockets = variable;
      if (!variable.startsWith("/") || variable.length() > BgpTable.SOCKETS.max()) {
        fields.fault(
            BgpTable.SOCKETS,
            "is missing, and "
                + FrrSettings.SOCKETS_VARIABLE
                + " "
                + Faults.shown(variable)
                + " cannot stand for it",
            "give an absolute path of " + BgpTable.SOCKETS.limits());
      }
    } else if (!fields.has(BgpTable.SOCKETS) && external) {
      fields.fault(
          BgpTable.SOCKETS,
          "is missing, and external needs it",
          "give the folder that the speaker shares with FRR's container");
    }
    return new FrrSettings(
        Objects.requireNonNullElse(folder(fields, BgpTable.PROGRAMS), defaults.programs()),
        sockets,
        external,
        timeout);
  }

  private static @Nullable String folder(Fields fields, Setting setting) {
    String path = fields.text(setting, "a folder");
    if (path != null && !path.startsWith("/")) {
      fields.refuse(setting, "is a relative path", "give the whole path");
    }
    return path;
  }
}
