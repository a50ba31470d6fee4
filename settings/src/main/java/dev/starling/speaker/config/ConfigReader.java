package dev.starling.speaker.config;

import dev.starling.election.ServiceIp;
import dev.starling.membership.Observers;
import dev.starling.speaker.config.SpeakerSettings.Detection;
import dev.starling.speaker.config.SpeakerSettings.Peer;
import dev.starling.speaker.config.assign.Variables;
import dev.starling.speaker.config.bgp.BgpReader;
import dev.starling.speaker.config.bgp.BgpSection;
import dev.starling.speaker.config.bgp.PoolRoutesReader;
import dev.starling.speaker.config.bgp.Speakers;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import dev.starling.speaker.core.placement.Preference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Reads the whole file: its single settings here, its lists through their own readers. */
final class ConfigReader {
  private static final int MAX_LISTED = 8;

  private final Faults faults;
  private final Values values;
  private final Addresses addresses;
  private final Surroundings host;
  private final @Nullable String frrSockets;
  private final Variables variables;

  ConfigReader(Faults faults, Surroundings host, @Nullable String frrSockets, Variables variables) {
    this.variables = variables;
    this.frrSockets = frrSockets;
    this.faults = faults;
    this.values = new Values(faults);
    this.addresses = new Addresses(faults);
    this.host = host;
  }

  /** The settings, or the faults. */
  ConfigFile.Reading read(YamlNode root) {
    Section file = new Section(root, "", "", faults);
    if (!file.readable()) {
      return new ConfigFile.Reading(faults.inOrder(), null, false, null);
    }
    String keyFile = text(file, Settings.KEY_FILE);
    boolean byFile = file.section(Settings.KUBERNETES) == null;
    SpeakerSettings config = settings(file, keyFile, byFile);

    return new ConfigFile.Reading(
        faults.inOrder(), keyFile.isEmpty() ? null : keyFile, !byFile, config);
  }

  private @Nullable SpeakerSettings settings(Section file, String keyFile, boolean byFile) {
    String node = node(file);
    InetAddress bind = bind(file, node);
    int port = integer(file, Settings.PORT);
    String cluster = name(file, Settings.CLUSTER);
    boolean oneNodeCluster = flag(file, Settings.ONE_NODE_CLUSTER);
    var routes = new PoolRoutesReader(faults, file.section("bgp") != null || frrSockets != null);
    var kubernetesReader = new KubernetesReader(faults, host.namespace(), routes, variables);
    KubernetesSection kubernetes = kubernetesReader.read(file);
    PeersReader peersReader = new PeersReader(faults, new PeersReader.Self(node, bind, port));
    List<Peer> peers = byFile ? peersReader.read(file, oneNodeCluster) : List.of();
    Map<InetAddress, String> hosts = byFile ? hosts(bind, peers) : Map.of();
    SortedSet<String> nodes = byFile ? peersReader.knownNodes() : null;
    BgpReader bgpReader = new BgpReader(faults, Speakers.of(node, bind, peers, nodes));
    BgpSection bgp = bgpReader.read(file, frrSockets);
    ServicesReader servicesReader = new ServicesReader(faults, nodes, hosts, bgpReader);
    List<ServiceSettings> services = byFile ? servicesReader.read(file) : List.of();
    Preference defaults = new PreferenceReader(faults, nodes).defaults(file);
    List<InetAddress> witness = witness(file, hosts, services);
    boolean drain = flag(file, Settings.DRAIN);
    Section detecting = subsection(file, "detection");
    Detection detection = detection(detecting, byFile);
    checkUniqueObservers(detecting, services, peers.size(), detection.observers());
    Section serving = subsection(file, "http");
    Duration settle = duration(file, Settings.SETTLE);
    Duration restartGrace =
        new RestartGraceReader(faults, variables).read(file, Settings.RESTART_GRACE);
    boolean realtime = flag(file, Settings.REALTIME);
    var http =
        new SpeakerSettings.Http(
            http(serving), new Fields(serving, faults).hostNames(Settings.HTTP_HOSTS));
    if (faults.count() > 0 || bind == null) {
      return null;
    }
    return new SpeakerSettings(
        node,
        bind,
        port,
        cluster,
        peers,
        oneNodeCluster,
        keyFile,
        kubernetes,
        services,
        defaults,
        bgp,
        witness,
        drain,
        detection,
        settle,
        restartGrace,
        realtime,
        http);
  }

  private Duration stallGrace(Section detecting) {
    return RestartGraceReader.isOff(detecting.value(Settings.DETECTION_STALL_GRACE))
        ? Duration.ZERO
        : duration(detecting, Settings.DETECTION_STALL_GRACE);
  }

  private String node(Section file) {
    YamlNode value = file.value(Settings.NODE);
    if (value != null) {
      return name(file, Settings.NODE);
    }
    YamlNode given = new YamlNode.Scalar(1, 1, host.node(), false);
    Faults ofHost = new Faults();
    String name = new Values(ofHost).name(given, "", Settings.NODE.max());
    if (name == null) {
      String why = ofHost.inOrder().getFirst().problem();
      String problem = "is missing, and STARLING_NODE or the host name " + why;
      faults.add(file.node(), file.pathOf(Settings.NODE), problem, "give a name");
    }
    return Objects.requireNonNullElse(name, "");
  }

  private @Nullable InetAddress bind(Section file, String node) {
    YamlNode value = file.value(Settings.BIND);
    String path = file.pathOf(Settings.BIND);
    if (value != null) {
      return addresses.ofSpeaker(value, path);
    }
    String text = host.bind();
    String remedy = "give the address that the others reach this node at";
    if (text == null) {
      InetAddress listed = PeersReader.addressOf(node, file);
      List<String> names = listed == null ? PeersReader.namesIn(file) : List.of();
      if (!node.isEmpty() && !names.isEmpty() && file.section(Settings.KUBERNETES) == null) {
        // An own entry with a bad address has its own fault.
        if (!names.contains(node)) {
          notAmongPeers(file, node, names);
        }
      } else if (listed == null) {
        String entry = ", or an entry of peers with the name " + Faults.shown(node);
        boolean hasPeers = !node.isEmpty() && file.value(Settings.PEERS) != null;
        faults.add(file.node(), path, "is missing", hasPeers ? remedy + entry : remedy);
      }
      return listed;
    }
    YamlNode given = new YamlNode.Scalar(1, 1, text, false);
    InetAddress bind = new Addresses(new Faults()).ofSpeaker(given, path);
    if (bind == null) {
      String problem = "is missing, and STARLING_BIND " + given.what() + " cannot stand for it";
      faults.add(file.node(), path, problem, remedy);
    }
    return bind;
  }

  private void notAmongPeers(Section file, String node, List<String> names) {
    String near =
        names.stream()
            .filter(name -> firstLabel(name).equalsIgnoreCase(firstLabel(node)))
            .findFirst()
            .orElseGet(() -> Nearest.to(node, names));
    List<String> shown = names.stream().limit(MAX_LISTED).map(Faults::shown).toList();
    String problem =
        "this host is called "
            + Faults.shown(node)
            + ", but peers has only "
            + String.join(", ", shown)
            + (names.size() > MAX_LISTED ? " and " + (names.size() - MAX_LISTED) + " more" : "");
    String remedy =
        (near == null
                ? "give this host an entry under its name, or set node: to the name of its entry"
                : "if it is %s, rename that entry or set node: %s, else add an entry for it"
                    .formatted(Faults.shown(near), Faults.shown(near)))
            + "; a list of only the other hosts needs bind";
    YamlNode at = Objects.requireNonNullElse(file.value(Settings.PEERS), file.node());
    faults.add(at, file.pathOf(Settings.PEERS), problem, remedy);
  }

  private static String firstLabel(String name) {
    return name.split("\\.", 2)[0];
  }

  private List<InetAddress> witness(
      Section file, Map<InetAddress, String> hosts, List<ServiceSettings> services) {
    YamlNode value = file.value(Settings.WITNESS);
    String path = file.pathOf(Settings.WITNESS);
    List<YamlNode> items = value == null ? List.of() : values.items(value, path, Settings.WITNESS);
    Set<InetAddress> witness = new LinkedHashSet<>();
    for (int i = 0; i < items.size(); i++) {
      String at = path + "[" + i + "]";
      var ip = addresses.onSegment(items.get(i), at);
      if (ip != null && !witness.add(ip.address())) {
        faults.add(items.get(i), at, ip + " is given twice", "keep one of them");
      } else if (ip != null) {
        noneOfOurs(items.get(i), at, ip, hosts.get(ip.address()), services);
      }
    }
    return new ArrayList<>(witness);
  }

  /* A witness is asked when the other speakers may be dead, and the service IPs without owner. */
  private void noneOfOurs(
      YamlNode item,
      String path,
      ServiceIp ip,
      @Nullable String host,
      List<ServiceSettings> services) {
    String whose = host == null ? null : "the address of " + host;
    for (ServiceSettings service : services) {
      if (service.ips().contains(ip)) {
        whose = "an IP of the service " + Faults.shown(service.name());
      }
    }
    if (whose != null) {
      String problem =
          Faults.shown(ip.text())
              + " is "
              + whose
              + ", which nobody else answers for when this node is alone";
      faults.add(item, path, problem, "name another neighbour, or leave witness out");
    }
  }

  private Detection detection(Section section, boolean byFile) {
    int before = faults.count();
    Duration interval = duration(section, Settings.DETECTION_INTERVAL);
    Duration timeout = duration(section, Settings.DETECTION_TIMEOUT);
    boolean unsaid = section.value(Settings.DETECTION_OBSERVERS) == null;
    int observers =
        unsaid && !byFile
            ? Settings.OBSERVERS_IN_KUBERNETES
            : integer(section, Settings.DETECTION_OBSERVERS);
    // A lease ends a tenth of the timeout early, and must outlive three lost or late probes.
    long leaseNanos = timeout.toNanos() - timeout.toNanos() / 10;
    if (faults.count() == before && leaseNanos < 3 * interval.toNanos()) {
      YamlNode given = section.value(Settings.DETECTION_TIMEOUT);
      YamlNode at = given == null ? section.node() : given;
      long least = (interval.toMillis() * 30 + 8) / 9;
      String problem =
          Durations.text(timeout.toMillis())
              + " is too short for an interval of "
              + Durations.text(interval.toMillis());
      String remedy = "give at least " + Durations.text(least) + ", or a shorter interval";
      faults.add(at, section.pathOf(Settings.DETECTION_TIMEOUT), problem, remedy);
    }
    return new Detection(
        interval,
        timeout,
        observers,
        unsaid && !byFile,
        flag(section, Settings.DETECTION_HOST_PROBE),
        stallGrace(section));
  }

  private static Map<InetAddress, String> hosts(@Nullable InetAddress bind, List<Peer> peers) {
    Map<InetAddress, String> hosts = new HashMap<>();
    if (bind != null) {
      hosts.put(bind, "this node");
    }
    peers.forEach(peer -> hosts.put(peer.address().getAddress(), peer.name()));
    return hosts;
  }

  /* Either all peers observe an owner, or enough of them to relay its quorum lease in time. */
  private void checkUniqueObservers(
      Section section, List<ServiceSettings> services, int peers, int observers) {
    int least = Math.min(peers, Observers.RELAYING_MIN);
    if (observers >= least || services.stream().noneMatch(it -> it.unique())) {
      return;
    }
    YamlNode given = section.value(Settings.DETECTION_OBSERVERS);
    faults.add(
        given == null ? section.node() : given,
        section.pathOf(Settings.DETECTION_OBSERVERS),
        observers + " are too few for the policy unique",
        "give at least " + least);
  }

  private InetSocketAddress http(Section section) {
    YamlNode value = section.value(Settings.HTTP_ADDRESS);
    InetAddress address =
        value == null
            ? variables.read(
                Variables.HTTP_ADDRESS,
                section,
                Settings.HTTP_ADDRESS,
                faults,
                (to, node) -> new Addresses(to).toListen(node, ""))
            : addresses.toListen(value, section.pathOf(Settings.HTTP_ADDRESS));
    if (address == null) {
      address = InetAddress.ofLiteral(defaultOf(Settings.HTTP_ADDRESS));
    }
    return new InetSocketAddress(address, integer(section, Settings.HTTP_PORT));
  }

  private Section subsection(Section file, String key) {
    return new Section(Section.orEmpty(file.section(key)), key + ".", key + ".", faults);
  }

  private String name(Section section, Setting setting) {
    YamlNode value = section.value(setting);
    String name = value == null ? null : values.name(value, section.pathOf(setting), setting.max());
    return name == null ? Objects.requireNonNullElse(setting.defaultText(), "") : name;
  }

  private String text(Section section, Setting setting) {
    YamlNode value = section.value(setting);
    String text =
        value == null ? null : values.text(value, section.pathOf(setting), "a path", setting.max());
    return text == null ? "" : text;
  }

  private int integer(Section section, Setting setting) {
    YamlNode value = section.value(setting);
    Integer number = value == null ? null : values.integer(value, section.pathOf(setting), setting);
    return number == null ? Integer.parseInt(defaultOf(setting)) : number;
  }

  private boolean flag(Section section, Setting setting) {
    YamlNode value = section.value(setting);
    Boolean flag = value == null ? null : values.flag(value, section.pathOf(setting));
    return flag == null ? Boolean.parseBoolean(defaultOf(setting)) : flag;
  }

  private Duration duration(Section section, Setting setting) {
    YamlNode value = section.value(setting);
    Duration given =
        value == null ? null : values.duration(value, section.pathOf(setting), setting);
    return given == null
        ? Objects.requireNonNull(Durations.parse(defaultOf(setting)), setting.key())
        : given;
  }

  private static String defaultOf(Setting setting) {
    return Objects.requireNonNull(setting.defaultText(), setting.key());
  }
}
