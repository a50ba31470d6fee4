package dev.starling.speaker.config;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.config.bgp.Announce;
import dev.starling.speaker.config.bgp.AnnounceReader;
import dev.starling.speaker.config.bgp.AnnounceTable;
import dev.starling.speaker.config.bgp.BgpReader;
import dev.starling.speaker.config.bgp.RouteRules;
import dev.starling.speaker.config.health.ChecksReader;
import dev.starling.speaker.config.health.CommandReader;
import dev.starling.speaker.config.health.HealthSettings;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import dev.starling.speaker.core.address.AddressMode;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the list of services. */
final class ServicesReader {
  /** The kernel walks its list of addresses for each renewal. */
  private static final int MANAGED_MAX = 1_000;

  /** Interfaces named by all services together; one more is that of the bind address. */
  private static final int LINKS_MAX = 63;

  private static final List<String> POLICIES = List.of("available", "unique");
  private static final List<Setting> OWNER_SETTINGS =
      List.of(
          PlacementSettings.SERVICE_TOGETHER,
          PlacementSettings.SERVICE_PREFER,
          PlacementSettings.SERVICE_FAILBACK,
          HealthSettings.ON_CLAIM,
          HealthSettings.ON_RELEASE);

  private record Ips(
      List<ServiceIp> all,
      Map<ServiceIp, SortedSet<String>> interfaces,
      Map<ServiceIp, Integer> prefixes) {}

  private final Faults faults;
  private final Values values;
  private final Addresses addresses;
  private final @Nullable SortedSet<String> knownNodes;
  private final Map<InetAddress, String> hosts;
  private final Map<String, Integer> lineByName = new HashMap<>();
  private final Map<ServiceIp, Integer> lineByIp = new HashMap<>();
  private final SortedSet<String> linkNames = new TreeSet<>();

  private final ChecksReader checks;
  private final AnnounceReader announcements;
  private final RouteRules routes;
  private int ipCount;
  private int managedCount;

  /**
   * A reader.
   *
   * @param knownNodes the names of all nodes, or null where they are not known
   * @param hosts whose the speakers' own addresses are: an owner would answer in that host's name
   */
  ServicesReader(
      Faults faults,
      @Nullable SortedSet<String> knownNodes,
      Map<InetAddress, String> hosts,
      BgpReader bgp) {
    this.announcements = new AnnounceReader(faults, AnnounceTable.SERVICES, bgp.peerNames());
    this.routes = bgp.routeRules();
    this.hosts = hosts;
    this.faults = faults;
    this.values = new Values(faults);
    this.addresses = new Addresses(faults);
    this.knownNodes = knownNodes;
    this.checks = new ChecksReader(faults);
  }

  /** The services; what is wrong with them is told. */
  List<ServiceSettings> read(Section file) {
    YamlNode value = file.value(Settings.SERVICES);
    String path = file.pathOf(Settings.SERVICES);
    List<YamlNode> items = value == null ? List.of() : values.items(value, path, Settings.SERVICES);
    List<ServiceSettings> services = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      services.add(service(items.get(i), path + "[" + i + "]."));
    }
    if (value != null && ipCount > Settings.MAX_IPS) {
      String remedy = "at most " + Settings.MAX_IPS + " in all services together";
      faults.add(value, path, ipCount + " IPs", remedy);
    }
    return services;
  }

  private ServiceSettings service(YamlNode item, String path) {
    Section section = new Section(item, "services[].", path, faults);
    String name = Objects.requireNonNullElse(name(section), "");
    Ips ips = ips(section);
    SortedSet<String> interfaces = interfaces(section, Settings.SERVICE_INTERFACES);
    SortedSet<String> nodes = new Fields(section, faults).nodes(Settings.SERVICE_NODES, knownNodes);
    boolean unique = isUnique(section);
    Announce given = announcements.read(section);
    Announce announce = Objects.requireNonNullElse(given, Announce.L2);
    AddressMode address = address(section, ips.all);
    var service =
        new ServiceSettings(
            name,
            ips.all,
            interfaces,
            nodes,
            unique,
            new Fields(section, faults).isSet(PlacementSettings.SERVICE_TOGETHER),
            new PreferenceReader(faults, knownNodes).ofService(section, nodes),
            address,
            checks.read(section, name, announce.hasOwner()),
            new CommandReader(faults).hooks(section),
            announce,
            ips.interfaces,
            address == AddressMode.LINK ? ips.prefixes : Map.of());
    if (given != null) {
      checkAnnounce(section, service);
    }
    checkCards(new Fields(section, faults), service);
    return service;
  }

  private static void checkCards(Fields fields, ServiceSettings service) {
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
    if (service.unique()) {
      fields.refuse(
          Settings.SERVICE_ADDRESS,
          "cannot keep policy: unique, because the kernel answers after its speaker has died",
          "give address: owner, or policy: available");
    } else if (!announce.l2()) {
      fields.refuse(
          Settings.SERVICE_ADDRESS,
          "needs a card, but the service is not announced on layer 2",
          "give address: owner, or add l2 to announce");
    } else if (announce.isRouted() && !announce.ownerOnly()) {
      fields.refuse(
          Settings.SERVICE_ADDRESS,
          "would let the kernel of every node with a route answer for the IPs",
          "give address: healthy, or bgp: {ownerOnly: true}");
    } else if (service.cardPrefixes().containsValue(0)) {
      fields.fault(
          Settings.SERVICE_IPS, "has the prefix length 0", "give that of the card's subnet");
    }
  }

  private void checkAnnounce(Section section, ServiceSettings service) {
    Announce announce = service.announce();
    routes.check(section, service, announce);
    Fields fields = new Fields(section, faults);
    if (!announce.l2() && !service.interfaces().isEmpty()) {
      fields.fault(
          Settings.SERVICE_INTERFACES,
          "has no effect, because the service is not announced on layer 2",
          "remove it, or add l2 to announce; bgp.peers of the service selects its routers");
    }
    if (!announce.hasOwner()) {
      OWNER_SETTINGS.stream()
          .filter(setting -> asksForAnOwner(section.value(setting), setting))
          .forEach(
              setting ->
                  fields.fault(
                      setting,
                      "needs an owner, but every healthy node announces this service",
                      "remove it, or give the service bgp: {ownerOnly: true}"));
    }
  }

  private static boolean asksForAnOwner(@Nullable YamlNode value, Setting setting) {
    return value != null
        && !value.isEmpty()
        && (setting.kind() != Setting.Kind.FLAG
            || Boolean.TRUE.equals(new Values(new Faults()).flag(value, "")));
  }

  private AddressMode address(Section section, List<ServiceIp> ips) {
    YamlNode node = section.value(Settings.SERVICE_ADDRESS);
    String path = section.pathOf(Settings.SERVICE_ADDRESS);
    String wanted = Settings.SERVICE_ADDRESS.kind().words();
    String word = node == null ? null : values.word(node, path, wanted);
    if (node == null || word == null) {
      return AddressMode.NONE;
    }
    for (AddressMode mode : AddressMode.values()) {
      if (mode.word().equalsIgnoreCase(word)) {
        if (mode != AddressMode.NONE) {
          checkManaged(node, path, ips, mode);
        }
        return mode;
      }
    }
    // A peer's "address" is an IP, so users will write one here too.
    boolean isIp = word.matches("[0-9a-fA-F]*[.:][0-9a-fA-F.:/]*");
    String remedy = "give " + wanted + (isIp ? "; the service's IPs belong under ips" : "");
    faults.add(node, path, node.what() + " is unknown", remedy);
    return AddressMode.NONE;
  }

  private void checkManaged(YamlNode node, String path, List<ServiceIp> ips, AddressMode mode) {
    for (ServiceIp ip : ips) {
      if (mode != AddressMode.LINK && ip.isIpv6() && ip.address().isLinkLocalAddress()) {
        String problem = Faults.shown(ip.text()) + " is link-local, and does not work on lo";
        faults.add(
            node,
            path,
            problem,
            "give address: link, or move that IP to a service with address: none");
      }
    }
    if (managedCount <= MANAGED_MAX && managedCount + ips.size() > MANAGED_MAX) {
      String problem = "the speaker keeps at most " + MANAGED_MAX + " IPs on lo";
      faults.add(node, path, problem, "give address: none, and add a local route for the range");
    }
    managedCount += ips.size();
  }

  private @Nullable String name(Section section) {
    YamlNode node = section.value(Settings.SERVICE_NAME);
    String path = section.pathOf(Settings.SERVICE_NAME);
    String name = node == null ? null : values.label(node, path, Settings.SERVICE_NAME.max());
    if (node != null && name != null) {
      Integer first = lineByName.putIfAbsent(name, node.line());
      if (first != null) {
        twice(node, path, first);
      }
    }
    return name;
  }

  private Ips ips(Section section) {
    List<YamlNode> items = new Fields(section, faults).items(Settings.SERVICE_IPS);
    var ips = new Ips(new ArrayList<>(), new HashMap<>(), new HashMap<>());
    for (int i = 0; i < items.size(); i++) {
      String at = section.pathOf(Settings.SERVICE_IPS) + "[" + i + "]";
      YamlNode node = items.get(i);
      SortedSet<String> links = Collections.emptySortedSet();
      if (node instanceof YamlNode.Entries entries
          && entries.entries().stream().anyMatch(ServicesReader::hasValue)) {
        var entry = new Section(node, "services[].ips[].", at + ".", faults);
        node = entry.value(Settings.IP_ADDRESS);
        at = entry.pathOf(Settings.IP_ADDRESS);
        links = interfaces(entry, Settings.IP_INTERFACES);
      }
      ipCount++;
      ServiceIp ip = node == null ? null : ip(node, at);
      if (node != null && ip != null) {
        ips.all.add(ip);
        ips.prefixes.put(ip, addresses.prefixLength(node, ip));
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

  private @Nullable ServiceIp ip(YamlNode node, String at) {
    ServiceIp ip = addresses.onSegment(node, at);
    if (ip == null) {
      return null;
    }
    Integer first = lineByIp.putIfAbsent(ip, node.line());
    String host = hosts.get(ip.address());
    if (first != null) {
      twice(node, at, first);
    } else if (host != null) {
      String fault = Faults.shown(ip.text()) + " is the address of " + host;
      faults.add(node, at, fault, "give one that no host has");
    }
    return first == null && host == null ? ip : null;
  }

  private SortedSet<String> interfaces(Section section, Setting setting) {
    YamlNode node = section.value(setting);
    String path = section.pathOf(setting);
    List<YamlNode> items =
        node == null || node.isEmpty() ? List.of() : values.items(node, path, setting);
    SortedSet<String> names = new TreeSet<>();
    for (int i = 0; i < items.size(); i++) {
      String name = values.linkName(items.get(i), path + "[" + i + "]");
      if (name != null && !names.add(name)) {
        twice(items.get(i), path + "[" + i + "]", items.getFirst().line());
      } else if (name != null && linkNames.add(name) && linkNames.size() == LINKS_MAX + 1) {
        faults.add(
            items.get(i),
            path + "[" + i + "]",
            Faults.shown(name) + " is one interface too many",
            "name " + LINKS_MAX + " different ones at most in all services");
      }
    }
    return names;
  }

  private boolean isUnique(Section section) {
    YamlNode node = section.value(Settings.SERVICE_POLICY);
    String path = section.pathOf(Settings.SERVICE_POLICY);
    String word = node == null ? null : values.choice(node, path, POLICIES);
    String given = word == null ? Settings.SERVICE_POLICY.defaultText() : word;
    return "unique".equals(given);
  }

  private void twice(YamlNode node, String path, int firstLine) {
    String remedy = "keep one of them (line " + firstLine + ")";
    faults.add(node, path, node.what() + " is given twice", remedy);
  }
}
