package dev.starling.settings.config;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.bgp.Announce;
import dev.starling.settings.config.bgp.AnnounceReader;
import dev.starling.settings.config.bgp.AnnounceTable;
import dev.starling.settings.config.bgp.BgpReader;
import dev.starling.settings.config.bgp.ReachabilityRules;
import dev.starling.settings.config.health.Check;
import dev.starling.settings.config.health.ChecksReader;
import dev.starling.settings.config.health.CommandReader;
import dev.starling.settings.config.health.HealthSettings;
import dev.starling.settings.config.health.Hooks;
import dev.starling.settings.config.health.TakeoverReader;
import dev.starling.settings.config.yaml.Faults;
import dev.starling.settings.config.yaml.YamlNode;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the list of services. */
final class ServicesReader {
  /** Interfaces named by all services together; one more is that of the bind address. */
  private static final int LINKS_MAX = 63;

  private static final List<Setting> OWNER_SETTINGS =
      List.of(
          Settings.SERVICE_TOGETHER,
          Settings.SERVICE_PREFER,
          Settings.SERVICE_FAILBACK,
          HealthSettings.ON_CLAIM,
          HealthSettings.ON_RELEASE,
          HealthSettings.TAKEOVER_DELAY,
          HealthSettings.ON_STATE_CHANGE,
          HealthSettings.WEBHOOK_FILE);

  private record Ips(
      List<ServiceIp> all,
      Map<ServiceIp, SortedSet<String>> interfaces,
      Map<ServiceIp, Integer> prefixes) {}

  private final @Nullable SortedSet<String> knownNodes;
  private final Map<InetAddress, String> hosts;
  private final Map<String, Integer> lineByName = new HashMap<>();
  private final Map<ServiceIp, Integer> lineByIp = new HashMap<>();
  private final SortedSet<String> linkNames = new TreeSet<>();

  private final ChecksReader checks = new ChecksReader();
  private final List<ServiceFeatureReader> features =
      SettingsFeatures.ALL.stream().map(SettingsFeature::newServiceReader).toList();
  private final AnnounceReader announcements;
  private final ReachabilityRules routes;
  private final ConnectionSettings connections;
  private boolean fenced;
  private int ipCount;
  private int managedCount;

  /**
   * A reader.
   *
   * @param knownNodes the names of all nodes, or null where they are not known
   * @param hosts whose the speakers' own addresses are: an owner would answer in that host's name
   */
  ServicesReader(
      @Nullable SortedSet<String> knownNodes,
      Map<InetAddress, String> hosts,
      BgpReader bgp,
      ConnectionSettings connections) {
    this.connections = connections;
    this.announcements = new AnnounceReader(AnnounceTable.SERVICES, bgp.peerNames());
    this.routes = bgp.routeRules();
    this.hosts = hosts;
    this.knownNodes = knownNodes;
  }

  /** The services; what is wrong with them is told. */
  List<ServiceSettings> read(Section file) {
    fenced = file.has(HealthSettings.FENCE_COMMAND);
    Value list = file.get(Settings.SERVICES);
    List<ServiceSettings> services = list.each(item -> service(item.section()));
    if (ipCount > Settings.MAX_IPS) {
      list.fault(ipCount + " IPs", "at most " + Settings.MAX_IPS + " in all services together");
    }
    return services;
  }

  private ServiceSettings service(Section section) {
    String name = name(section.get(Settings.SERVICE_NAME));
    Ips ips = ips(section.get(Settings.SERVICE_IPS));
    SortedSet<String> interfaces = interfaces(section.get(Settings.SERVICE_INTERFACES));
    SortedSet<String> nodes = NodeNames.read(section.get(Settings.SERVICE_NODES), knownNodes);
    boolean unique = readUnique(section.get(Settings.SERVICE_POLICY));
    var basics = new ServiceDraft.Basics(name, ips.all, nodes, announcements.read(section));
    var draft = new ServiceDraft(section, basics, knownNodes, connections);
    Announce announce = Objects.requireNonNullElse(draft.announce(), Announce.L2);
    if (draft.announce() != null) {
      routes.check(section, new ReachabilityRules.Service(name, ips.all, nodes), announce);
      checkAnnounce(draft, announce, interfaces);
    }
    features.forEach(feature -> feature.prepare(draft));
    AddressMode address =
        address(section.get(Settings.SERVICE_ADDRESS), ips.all, draft.needsAddress());
    Value prefer = section.get(Settings.SERVICE_PREFER);
    Value failback = section.get(Settings.SERVICE_FAILBACK);
    Hooks hooks = CommandReader.hooks(section);
    boolean promotes = TakeoverReader.readPromotes(section, draft.sharedServing());
    // Otherwise each IP of a database would promote a host of its own.
    boolean together =
        Objects.requireNonNullElse(
            section.get(Settings.SERVICE_TOGETHER).flag(), promotes && ips.all.size() > 1);
    Preference preference = PreferenceReader.read(prefer, failback, knownNodes, nodes);
    boolean replicated = TakeoverReader.readReplicated(section, promotes);
    Duration delay = TakeoverReader.delay(section, promotes, fenced);
    List<Check> tests =
        checks.read(
            section, name, announce.hasOwner(), promotes, replicated ? delay : Duration.ZERO);
    TakeoverReader.checkStandbys(section, promotes, replicated, tests);
    var kept = connections(draft, announce, DrainObstacle.of(unique, address, promotes, hooks));
    features.forEach(feature -> feature.read(draft, address));
    var service =
        new ServiceSettings(
            name,
            ips.all,
            interfaces,
            nodes,
            unique,
            together,
            preference,
            address,
            !draft.needsAddress() && !section.has(Settings.SERVICE_ADDRESS),
            tests,
            hooks,
            announce,
            ips.interfaces,
            address == AddressMode.LINK ? ips.prefixes : Map.of(),
            kept,
            draft.sharedServing() != null,
            PortsReader.probePorts(section.get(Settings.SERVICE_PROBE_PORTS)),
            promotes,
            replicated,
            delay,
            draft.features());
    checkConflicts(section, service);
    return service;
  }

  private ConnectionSettings connections(
      ServiceDraft draft, Announce announce, @Nullable DrainObstacle obstacle) {
    ServiceDraft.SharedServing shared = draft.sharedServing();
    if (shared != null) {
      return ConnectionsReader.ofShared(draft.section(), connections, shared);
    }
    ConnectionSettings inherited = announce.isDelivered() ? ConnectionSettings.OFF : connections;
    return ConnectionsReader.read(draft.section(), inherited, obstacle);
  }

  private void checkConflicts(Section section, ServiceSettings service) {
    List<Integer> probed = service.probePorts();
    ExternalDelivery delivery = service.announce().delivery();
    if (probed != null && !probed.isEmpty() && (delivery != null || !service.runsAlike())) {
      section.fault(
          Settings.SERVICE_PROBE_PORTS,
          "cannot apply, because "
              + (delivery != null
                  ? delivery.whyUnprobed()
                  : "with onClaim, onRelease or 'when: owner' the nodes may differ on purpose"),
          "remove probePorts");
    }
    // The feature of an external delivery has its own rules for cards.
    if (delivery == null) {
      checkCards(section, service);
    }
    features.forEach(feature -> feature.check(section, service));
  }

  private static void checkCards(Section fields, ServiceSettings service) {
    Announce announce = service.announce();
    if (!service.ipInterfaces().isEmpty()) {
      if (!announce.l2()) {
        fields.fault(
            Settings.SERVICE_IPS,
            "names interfaces, but the service is not announced on layer 2",
            "remove them, or add l2 to announce");
      } else if (!service.together() && service.ips().size() > 1) {
        fields.fault(
            Settings.SERVICE_IPS,
            "names interfaces for an IP, which needs together: true",
            "add that, or give the IP a service of its own");
      }
    }
    if (service.address() != AddressMode.LINK) {
      return;
    }
    Value address = fields.get(Settings.SERVICE_ADDRESS);
    if (service.unique()) {
      address.refuse(
          "cannot keep policy: unique, because the kernel answers after its speaker has died",
          "give address: owner, or policy: available");
    } else if (!announce.l2()) {
      address.refuse(
          "needs a card, but the service is not announced on layer 2",
          "give address: owner, or add l2 to announce");
    } else if (announce.isRouted() && !announce.ownerOnly()) {
      address.refuse(
          "would let the kernel of every node with a route answer for the IPs",
          "give address: healthy, or bgp: {ownerOnly: true}");
    } else if (service.cardPrefixes().containsValue(0)) {
      fields.fault(
          Settings.SERVICE_IPS, "has the prefix length 0", "give that of the card's subnet");
    }
  }

  private static void checkAnnounce(ServiceDraft draft, Announce announce, Set<String> interfaces) {
    if (!announce.l2() && !announce.isDelivered() && !interfaces.isEmpty()) {
      draft
          .section()
          .fault(
              Settings.SERVICE_INTERFACES,
              "has no effect, because the service is not announced on layer 2",
              "remove it, or add l2 to announce; bgp.peers of the service selects its routers");
    }
    OWNER_SETTINGS.forEach(draft::refuseWithoutOwner);
  }

  private AddressMode address(Value value, List<ServiceIp> ips, boolean needed) {
    if (needed && !value.isPresent()) {
      checkManaged(value, ips, AddressMode.OWNER, needed);
      return AddressMode.OWNER;
    }
    String wanted = value.setting().form();
    String word = value.word(wanted);
    if (word == null) {
      return AddressMode.NONE;
    }
    for (AddressMode mode : AddressMode.values()) {
      if (mode.word().equalsIgnoreCase(word)) {
        if (mode != AddressMode.NONE) {
          checkManaged(value, ips, mode, needed);
        }
        return mode;
      }
    }
    // A peer's "address" is an IP, so users will write one here too.
    boolean isIp = word.matches("[0-9a-fA-F]*[.:][0-9a-fA-F.:/]*");
    String remedy = "give " + wanted + (isIp ? "; the service's IPs belong under ips" : "");
    value.refuse("is unknown", remedy);
    return AddressMode.NONE;
  }

  private void checkManaged(Value value, List<ServiceIp> ips, AddressMode mode, boolean needed) {
    for (ServiceIp ip : ips) {
      if (mode != AddressMode.LINK && ip.isIpv6() && ip.address().isLinkLocalAddress()) {
        String problem = Faults.shown(ip.text()) + " is link-local, and does not work on lo";
        String remedy = "move that IP to a service with address: none";
        value.fault(problem, needed ? remedy : "give address: link, or " + remedy);
      }
    }
    if (managedCount <= Settings.MAX_MANAGED_IPS
        && managedCount + ips.size() > Settings.MAX_MANAGED_IPS) {
      String problem = "the speaker keeps at most " + Settings.MAX_MANAGED_IPS + " IPs on lo";
      value.fault(problem, "give address: none, and add a local route for the range");
    }
    managedCount += ips.size();
  }

  private String name(Value value) {
    String name = value.label();
    if (name == null) {
      return "";
    }
    value.addUnique(name, lineByName);
    return name;
  }

  private Ips ips(Value list) {
    var ips = new Ips(new ArrayList<>(), new HashMap<>(), new HashMap<>());
    for (Value item : list.items()) {
      Value address = item;
      SortedSet<String> links = Collections.emptySortedSet();
      if (item.node() instanceof YamlNode.Entries entries
          && entries.entries().stream().anyMatch(ServicesReader::hasValue)) {
        Section entry = item.section();
        address = entry.get(Settings.IP_ADDRESS);
        links = interfaces(entry.get(Settings.IP_INTERFACES));
      }
      ipCount++;
      ServiceIp ip = ip(address);
      if (ip != null) {
        ips.all.add(ip);
        ips.prefixes.put(ip, AddressReader.prefixLength(address, ip));
        if (!links.isEmpty()) {
          ips.interfaces.put(ip, links);
        }
      }
    }
    return ips;
  }

  /* An unquoted "2001:db8::" is a key without a value, and has its own advice. */
  private static boolean hasValue(YamlNode.Entry entry) {
    return !entry.value().isNothing();
  }

  private @Nullable ServiceIp ip(Value value) {
    ServiceIp ip = AddressReader.onSegment(value);
    if (ip == null || !value.addUnique(ip, lineByIp)) {
      return null;
    }
    String host = hosts.get(ip.address());
    if (host != null) {
      value.fault(
          Faults.shown(ip.text()) + " is the address of " + host, "give one that no host has");
    }
    return host == null ? ip : null;
  }

  private SortedSet<String> interfaces(Value list) {
    List<Value> items = list.isEmpty() ? List.of() : list.items();
    SortedSet<String> names = new TreeSet<>();
    for (Value item : items) {
      String name = item.linkName();
      if (name != null && !names.add(name)) {
        item.refuseRepeat(items.getFirst().line());
      } else if (name != null && linkNames.add(name) && linkNames.size() == LINKS_MAX + 1) {
        item.fault(
            Faults.shown(name) + " is one interface too many",
            "name " + LINKS_MAX + " different ones at most in all services");
      }
    }
    return names;
  }

  static boolean readUnique(Value policy) {
    return "unique".equals(policy.choice("available", "unique"));
  }
}
