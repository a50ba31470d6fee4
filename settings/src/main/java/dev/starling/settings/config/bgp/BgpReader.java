package dev.starling.settings.config.bgp;

import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.frr.model.BfdProfile;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.yaml.Faults;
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

  private final Speakers speakers;
  private final SessionRules rules;
  private final @Nullable String metallbNamespace;

  /** Null after a fault, so that the services are not blamed for a peer that is left out. */
  private @Nullable BgpSection complete;

  /** {@code metallbNamespace} is null on a host. */
  public BgpReader(Speakers speakers, @Nullable String metallbNamespace) {
    this.metallbNamespace = metallbNamespace;
    this.speakers = speakers;
    this.rules = new SessionRules(speakers);
  }

  /** Returns the section. {@code socketsVariable} is null if that variable is not set. */
  public BgpSection read(Section file, @Nullable String socketsVariable) {
    int before = file.faultCount();
    Section section =
        file.raw("bgp") == null && socketsVariable == null
            ? null
            : file.confidential("bgp", "{localAs: 65001, peers: [" + PEER_EXAMPLE + "]}");
    BgpSection result = section == null ? BgpSection.NONE : section(section, socketsVariable);
    complete = file.faultCount() == before ? result : null;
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
  public ReachabilityRules routeRules() {
    return new ReachabilityRules(complete);
  }

  private BgpSection section(Section fields, @Nullable String socketsVariable) {
    var shared =
        new BgpSettings(
            true,
            BgpValues.as(fields.get(BgpTable.LOCAL_AS)),
            BgpValues.routerId(fields.get(BgpTable.ROUTER_ID)),
            Objects.requireNonNullElse(fields.get(BgpTable.LISTEN_PORT).integer(), 0),
            fields.flag(BgpTable.FAST_WITHDRAWAL),
            Objects.requireNonNullElse(
                BgpValues.duration(fields.get(BgpTable.ANNOUNCE_DELAY)), Duration.ZERO),
            List.of(),
            List.of());
    SortedMap<String, BfdProfile> profiles = BfdReader.profiles(fields);
    FrrSettings frrK8s =
        BackendReader.read(fields, shared, metallbNamespace, socketsVariable != null);
    var result =
        new BgpSection(
            shared,
            frrK8s == null ? frr(fields, socketsVariable) : frrK8s,
            profiles,
            peers(fields, shared, profiles),
            staticBfd(fields, profiles),
            new DiscoveryReader(speakers, shared, profiles).read(fields));
    rules.check(result);
    return result;
  }

  private List<PeerEntry> peers(Section bgp, BgpSettings shared, Map<String, BfdProfile> profiles) {
    PeerReader reader = new PeerReader(speakers, bgp, shared, profiles);
    List<PeerEntry> peers = new ArrayList<>();
    for (Value item : bgp.get(BgpTable.PEERS).entries()) {
      Section fields = item.confidential(PEER_EXAMPLE);
      PeerEntry peer = fields == null ? null : reader.read(fields);
      if (fields != null && peer != null) {
        peers.add(peer);
        rules.add(peer, fields);
      }
    }
    return peers;
  }

  private List<StaticEntry> staticBfd(Section bgp, Map<String, BfdProfile> profiles) {
    List<StaticEntry> entries = new ArrayList<>();
    for (Value item : bgp.get(BgpTable.STATIC_BFD).entries()) {
      Section fields = item.confidential("{address: 192.0.2.1}");
      StaticEntry entry = fields == null ? null : BfdReader.session(fields, speakers, profiles);
      if (fields != null && entry != null) {
        entries.add(entry);
        rules.add(entry, fields);
      }
    }
    return entries;
  }

  private FrrSettings frr(Section bgp, @Nullable String variable) {
    FrrSettings defaults = FrrSettings.DEFAULT;
    Duration timeout = BgpValues.duration(bgp.get(BgpTable.GUARD_TIMEOUT));
    Section fields = bgp.confidential("frr", "{programs: /usr/lib/frr}");
    if (fields == null) {
      return defaults;
    }
    String sockets = folder(fields, BgpTable.SOCKETS);
    boolean external =
        Objects.requireNonNullElse(fields.get(BgpTable.EXTERNAL).flag(), variable != null);
    if (!fields.has(BgpTable.SOCKETS) && variable != null) {
      sockets = variable;
      if (!variable.startsWith("/") || variable.length() > BgpTable.SOCKETS.max()) {
        fields.fault(
            BgpTable.SOCKETS,
            "is missing, and "
                + FrrSettings.SOCKETS_VARIABLE
                + " "
                + Faults.shown(variable)
                + " is not a valid substitute",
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

  private static @Nullable String folder(Section fields, Setting setting) {
    String path = fields.get(setting).text("a folder");
    if (path != null && !path.startsWith("/")) {
      fields.refuse(setting, "is a relative path", "give the whole path");
    }
    return path;
  }
}
