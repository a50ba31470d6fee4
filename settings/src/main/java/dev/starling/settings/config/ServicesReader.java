package dev.starling.settings.config;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.bgp.Announce;
import dev.starling.settings.config.bgp.AnnounceReader;
import dev.starling.settings.config.bgp.AnnounceTable;
import dev.starling.settings.config.bgp.BgpReader;
import dev.starling.settings.config.bgp.ReachabilityRules;
import dev.starling.settings.config.health.ChecksReader;
import dev.starling.settings.config.health.CommandReader;
import dev.starling.settings.config.health.HealthSettings;
import dev.starling.settings.config.health.Hooks;
import dev.starling.settings.config.health.TakeoverReader;
import dev.starling.settings.config.yaml.Faults;
import dev.starling.settings.config.yaml.YamlNode;
import java.net.InetAddress;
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
          RoutesReader.ROUTES,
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
  private final RoutesReader kernelRoutes = new RoutesReader();
  private final GatewayReader gateways = new GatewayReader();
  private final ProviderRules providerRules = new ProviderRules();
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
    boolean unique = isUnique(section.get(Settings.SERVICE_POLICY));
    Announce announce = announcements.read(section);
    if (announce == null) {
      announce = Announce.L2;
    } else {
      routes.check(section, new ReachabilityRules.Service(name, ips.all, nodes), announce);
      checkAnnounce(section, announce, interfaces);
    }
    BalanceSettings balance = balance(section, name, nodes);
    boolean needsAddress =
        balance != null || announce.provider() || !section.get(RoutesReader.ROUTES).isEmpty();
    AddressMode address = address(section.get(Settings.SERVICE_ADDRESS), ips.all, needsAddress);
    Value prefer = section.get(Settings.SERVICE_PREFER);
    Value failback = section.get(Settings.SERVICE_FAILBACK);
    Hooks hooks = CommandReader.hooks(section);
    boolean promotes = TakeoverReader.promotes(section, balance != null);
    // Otherwise each IP of a database would promote a host of its own.
    boolean together =
        Objects.requireNonNullElse(
            section.get(Settings.SERVICE_TOGETHER).flag(), promotes && ips.all.size() > 1);
    var service =
        new ServiceSettings(
            name,
            ips.all,
            interfaces,
            nodes,
            unique,
            together,
            PreferenceReader.read(prefer, failback, knownNodes, nodes),
            address,
            !needsAddress && !section.has(Settings.SERVICE_ADDRESS),
            checks.read(section, name, announce.hasOwner(), promotes),
            hooks,
            announce,
            ips.interfaces,
            address == AddressMode.LINK ? ips.prefixes : Map.of(),
            balance != null
                ? ConnectionsReader.ofBalanced(section, connections)
                : ConnectionsReader.read(
                    section,
                    announce.provider() ? ConnectionSettings.OFF : connections,
                    DrainObstacle.of(unique, address, promotes, hooks)),
            gateways.ofService(section.get(Settings.SERVICE_GATEWAY), ips.all),
            kernelRoutes.read(section, name, ips.all, address),
            balance,
            PortsReader.probePorts(section.get(Settings.SERVICE_PROBE_PORTS)),
            promotes,
            TakeoverReader.delay(section, promotes, fenced));
    checkConflicts(section, service);
    return service;
  }

  private void checkConflicts(Section section, ServiceSettings service) {
    List<Integer> probed = service.probePorts();
    if (probed != null
        && !probed.isEmpty()
        && (service.announce().provider() || !service.runsAlike())) {
      section.fault(
          Settings.SERVICE_PROBE_PORTS,
          "cannot apply, because "
              + (service.announce().provider()
                  ? "a probe cannot reach an IP that a provider routes"
                  : "with onClaim, onRelease or 'when: owner' the nodes may differ on purpose"),
          "remove probePorts");
    }
    if (service.announce().provider()) {
      providerRules.check(section, service);
      return;
    }
    checkCards(section, service);
    if (service.balance() != null) {
      BalanceReader.checkConflicts(section, service);
    }
  }

  private @Nullable BalanceSettings balance(
      Section section, String name, @Nullable Set<String> nodes) {
    Balance.Group group = BalanceReader.read(section, name, knownNodes, nodes);
    return group == null
        ? null
        : new BalanceSettings(
            group,
            !section.has(Settings.SERVICE_ADDRESS),
            !connections.drains() && !ConnectionsReader.hasOwnDrain(section));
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

  private static void checkAnnounce(Section section, Announce announce, Set<String> interfaces) {
    if (!announce.provider() && section.has(HealthSettings.ROUTE_COMMAND)) {
      section.fault(
          HealthSettings.ROUTE_COMMAND,
          "has no effect without announce: [provider]",
          "add that, or remove it");
    }
    if (!announce.l2() && !announce.provider() && !interfaces.isEmpty()) {
      section.fault(
          Settings.SERVICE_INTERFACES,
          "has no effect, because the service is not announced on layer 2",
          "remove it, or add l2 to announce; bgp.peers of the service selects its routers");
    }
    for (Setting setting : OWNER_SETTINGS) {
      if (!announce.hasOwner() && asksForAnOwner(section.get(setting))) {
        section.fault(
            setting,
            "needs an owner, but every healthy node announces this service",
            "remove it, or give the service bgp: {ownerOnly: true}");
      }
    }
  }

  private static boolean asksForAnOwner(Value value) {
    return value.setting().kind() == Setting.Kind.FLAG
        ? Boolean.TRUE.equals(value.quietly().flag())
        : !value.isEmpty();
  }

  private AddressMode address(Value value, List<ServiceIp> ips, boolean needed) {
    if (needed && !value.isPresent()) {
      checkManaged(value, ips, AddressMode.OWNER, needed);
      return AddressMode.OWNER;
    }
    String wanted = value.setting().kind().words();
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

  static boolean isUnique(Value policy) {
    return "unique".equals(policy.choice("available", "unique"));
  }
}
