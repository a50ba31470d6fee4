package dev.starling.settings.config;

import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.time.Durations;
import dev.starling.election.ServiceIp;
import dev.starling.membership.Observers;
import dev.starling.settings.config.SpeakerSettings.Detection;
import dev.starling.settings.config.SpeakerSettings.Peer;
import dev.starling.settings.config.bgp.BgpReader;
import dev.starling.settings.config.bgp.BgpSection;
import dev.starling.settings.config.bgp.Speakers;
import dev.starling.settings.config.health.CommandReader;
import dev.starling.settings.config.health.Fence;
import dev.starling.settings.config.yaml.Faults;
import dev.starling.settings.config.yaml.YamlNode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the whole file: its single settings here, its lists through their own readers. */
final class ConfigReader {
  private static final int MAX_LISTED = 8;
  private static final int HOST_NAME_BYTES = 254;
  private static final Pattern HOST_NAME = Pattern.compile("[\\w-]+(\\.[\\w-]+)*\\.?");

  /** No speaker returns sooner, so a shorter grace would only delay the failover. */
  private static final Duration SHORTEST_GRACE = Duration.ofSeconds(1);

  private final Faults faults;

  private final Surroundings host;
  private final @Nullable String frrSockets;
  private final Variables variables;

  ConfigReader(Faults faults, Surroundings host, @Nullable String frrSockets, Variables variables) {
    this.variables = variables;
    this.frrSockets = frrSockets;
    this.faults = faults;

    this.host = host;
  }

  /** The settings, or the faults. */
  ConfigFile.Reading read(YamlNode root) {
    Section file = new Section(root, "", "", SettingsFeatures.KEYS, faults);
    if (!file.readable()) {
      return ConfigFile.bad(faults.inOrder());
    }
    String keyFile = file.get(Settings.KEY_FILE).text("a path");
    boolean byFile = file.raw(Settings.KUBERNETES) == null;
    SpeakerSettings config = settings(file, keyFile, byFile);

    return new ConfigFile.Reading(faults.inOrder(), faults.leftOut(), keyFile, !byFile, config);
  }

  private @Nullable SpeakerSettings settings(
      Section file, @Nullable String keyFile, boolean byFile) {
    String node = node(file);
    InetAddress bind = bind(file, node);
    int port = file.integer(Settings.PORT);
    String cluster = cluster(file);
    boolean oneNodeCluster = file.flag(Settings.ONE_NODE_CLUSTER);
    boolean voteOnly = VoterReader.read(file);
    KubernetesSection kubernetes = byFile ? null : kubernetes(file);
    PeersReader peersReader = new PeersReader(new PeersReader.Self(node, bind, port));
    List<Peer> peers = byFile ? peersReader.read(file, oneNodeCluster) : List.of();
    Map<InetAddress, String> hosts = byFile ? hosts(bind, peers) : Map.of();
    SortedSet<String> nodes = byFile ? peersReader.knownNodes() : null;
    BgpReader bgpReader = bgpReader(Speakers.of(node, bind, peers, nodes), kubernetes);
    BgpSection bgp = bgpReader.read(file, frrSockets);
    ConnectionSettings connections = ConnectionsReader.ofFile(file, variables, !byFile);
    List<ServiceSettings> services =
        byFile ? new ServicesReader(nodes, hosts, bgpReader, connections).read(file) : List.of();
    Preference defaults = defaults(file, nodes);
    boolean damping = readFailbackDamping(file);
    boolean probes = !Boolean.FALSE.equals(file.get(Settings.SERVICE_PROBES).flag());
    FeatureValues features = SettingsFeatures.read(feature -> feature.readFile(file));
    List<InetAddress> witness = witness(file, hosts, services);
    boolean drain = readDrain(file);
    Section detecting = file.subsection("detection");
    Detection detection = detection(detecting, byFile);
    checkUniqueObservers(detecting, services, peers.size(), detection.observers());
    Duration settle = file.duration(Settings.SETTLE);
    Duration restartGrace = restartGrace(file);
    boolean realtime = file.flag(Settings.REALTIME);
    SpeakerSettings.Http http = http(file.subsection("http"));
    Fence fence = CommandReader.fence(file, byFile);
    if (faults.count() > 0 || bind == null || keyFile == null) {
      return null;
    }
    return new SpeakerSettings(
        node,
        bind,
        port,
        cluster,
        peers,
        oneNodeCluster,
        voteOnly,
        keyFile,
        kubernetes,
        services,
        fence,
        defaults,
        damping,
        probes,
        connections,
        bgp,
        witness,
        drain,
        detection,
        settle,
        restartGrace,
        realtime,
        http,
        features);
  }

  private static BgpReader bgpReader(Speakers speakers, @Nullable KubernetesSection kubernetes) {
    return new BgpReader(speakers, kubernetes == null ? null : kubernetes.metallbNamespace());
  }

  private static Preference defaults(Section file, @Nullable SortedSet<String> nodes) {
    return PreferenceReader.read(
        file.get(Settings.PREFER), file.get(Settings.FAILBACK), nodes, null);
  }

  private KubernetesSection kubernetes(Section file) {
    boolean routed = file.raw("bgp") != null || frrSockets != null;
    return KubernetesReader.read(file, host.namespace(), routed, variables);
  }

  private static String cluster(Section file) {
    return Objects.requireNonNullElse(
        file.get(Settings.CLUSTER).name(), Section.defaultOf(Settings.CLUSTER));
  }

  private static boolean readDrain(Section file) {
    Value value = file.get(Settings.DRAIN);
    if (Durations.parse(value.raw()) == null) {
      return file.flag(Settings.DRAIN);
    }
    value.refuse(
        "is not a boolean", "give true or false, or indent a drain time under connections");
    return false;
  }

  private boolean readFailbackDamping(Section file) {
    Value value = file.get(Settings.FAILBACK_DAMPING, variables, Variables.FAILBACK_DAMPING);
    return Objects.requireNonNullElse(value.flag(), true);
  }

  private static Duration stallGrace(Section detecting) {
    Setting setting = Settings.DETECTION_STALL_GRACE;
    return Value.isOff(detecting.get(setting).raw()) ? Duration.ZERO : detecting.duration(setting);
  }

  private Duration restartGrace(Section file) {
    Value value = file.get(Settings.RESTART_GRACE, variables, Variables.RESTART_GRACE);
    Duration grace = Value.isOff(value.raw()) ? null : value.duration("30s");
    if (grace != null && grace.isPositive() && grace.compareTo(SHORTEST_GRACE) < 0) {
      value.refuse(
          "is shorter than any restart", "give at least 1s, such as 30s, or 0s to turn it off");
    }
    return Objects.requireNonNullElse(grace, Duration.ZERO);
  }

  private String node(Section file) {
    Value value = file.get(Settings.NODE);
    if (value.isPresent()) {
      return Objects.requireNonNullElse(value.name(), "");
    }
    Faults ofHost = new Faults();
    String name = Value.of(host.node(), Settings.NODE, ofHost).name();
    if (name == null) {
      String why = ofHost.inOrder().getFirst().problem();
      String problem = "is missing, and STARLING_NODE or the host name " + why;
      value.fault(problem, "give a name");
    }
    return Objects.requireNonNullElse(name, "");
  }

  private @Nullable InetAddress bind(Section file, String node) {
    Value value = file.get(Settings.BIND);
    if (value.isPresent()) {
      return AddressReader.ofSpeaker(value);
    }
    String text = host.bind();
    String remedy = "give the address that the others reach this node at";
    if (text == null) {
      InetAddress listed = PeersReader.addressOf(node, file);
      List<String> names = listed == null ? PeersReader.namesIn(file) : List.of();
      if (!node.isEmpty() && !names.isEmpty() && file.raw(Settings.KUBERNETES) == null) {
        // An own entry with a bad address has its own fault.
        if (!names.contains(node)) {
          notAmongPeers(file, node, names);
        }
      } else if (listed == null) {
        String entry = ", or an entry of peers with the name " + Faults.shown(node);
        boolean hasPeers = !node.isEmpty() && file.has(Settings.PEERS);
        value.fault(Section.MISSING, hasPeers ? remedy + entry : remedy);
      }
      return listed;
    }
    Value given = Value.of(text, Settings.BIND, new Faults());
    InetAddress bind = AddressReader.ofSpeaker(given);
    if (bind == null) {
      String problem =
          "is missing, and STARLING_BIND " + given.what() + " is not a valid substitute";
      value.fault(problem, remedy);
    }
    return bind;
  }

  private static void notAmongPeers(Section file, String node, List<String> names) {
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
    file.get(Settings.PEERS).fault(problem, remedy);
  }

  private static String firstLabel(String name) {
    return name.split("\\.", 2)[0];
  }

  private static List<InetAddress> witness(
      Section file, Map<InetAddress, String> hosts, List<ServiceSettings> services) {
    Set<InetAddress> witness = new LinkedHashSet<>();
    for (Value item : file.get(Settings.WITNESS).items()) {
      ServiceIp ip = AddressReader.onSegment(item);
      if (ip != null && !witness.add(ip.address())) {
        item.fault(ip + " is given twice", "keep one of them");
      } else if (ip != null) {
        noneOfOurs(item, ip, hosts.get(ip.address()), services);
      }
    }
    return List.copyOf(witness);
  }

  /* A witness is asked when the other speakers may be dead, and the service IPs without owner. */
  private static void noneOfOurs(
      Value item, ServiceIp ip, @Nullable String host, List<ServiceSettings> services) {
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
              + ", for which no other host answers when this node is alone";
      item.fault(problem, "name another neighbour, or leave witness out");
    }
  }

  private Detection detection(Section section, boolean byFile) {
    int before = faults.count();
    Duration interval = section.duration(Settings.DETECTION_INTERVAL);
    Duration timeout = section.duration(Settings.DETECTION_TIMEOUT);
    boolean unsaid = !section.has(Settings.DETECTION_OBSERVERS);
    int observers =
        unsaid && !byFile
            ? Settings.OBSERVERS_IN_KUBERNETES
            : section.integer(Settings.DETECTION_OBSERVERS);
    // A lease ends a tenth of the timeout early, and must outlive three lost or late heartbeats. A
    // short timeout must span two gaps between probes.
    boolean isShort = Detection.isShort(timeout);
    long mostNanos =
        isShort ? timeout.toNanos() / 2 : (timeout.toNanos() - timeout.toNanos() / 10) / 3;
    if (faults.count() == before && interval.toNanos() > mostNanos) {
      Duration twice = interval.multipliedBy(2);
      long least =
          isShort && Detection.isShort(twice)
              ? twice.toMillis()
              : (interval.toMillis() * 30 + 8) / 9;
      String problem =
          Durations.text(timeout.toMillis())
              + " is too short for an interval of "
              + Durations.text(interval.toMillis());
      String most = Durations.text(mostNanos / 1_000_000);
      String remedy =
          "give at least " + Durations.text(least) + ", or an interval of at most " + most;
      section.get(Settings.DETECTION_TIMEOUT).fault(problem, remedy);
    }
    return new Detection(
        interval,
        timeout,
        observers,
        unsaid && !byFile,
        section.flag(Settings.DETECTION_HOST_PROBE),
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
  private static void checkUniqueObservers(
      Section section, List<ServiceSettings> services, int peers, int observers) {
    int least = Math.min(peers, Observers.RELAYING_MIN);
    if (observers >= least || services.stream().noneMatch(it -> it.unique())) {
      return;
    }
    section
        .get(Settings.DETECTION_OBSERVERS)
        .fault(observers + " are too few for the policy unique", "give at least " + least);
  }

  private SpeakerSettings.Http http(Section section) {
    InetAddress address =
        AddressReader.toListen(
            section.get(Settings.HTTP_ADDRESS, variables, Variables.HTTP_ADDRESS));
    if (address == null) {
      address = InetAddress.ofLiteral(Section.defaultOf(Settings.HTTP_ADDRESS));
    }
    var socket = new InetSocketAddress(address, section.integer(Settings.HTTP_PORT));
    List<String> names = new ArrayList<>();
    for (Value item : section.get(Settings.HTTP_HOSTS).items()) {
      String name = item.text("a host name", HOST_NAME_BYTES);
      if (name != null && HOST_NAME.matcher(name).matches()) {
        names.add(name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""));
      } else if (name != null) {
        String remedy = "give a name such as lb.example.org, without scheme, port or wildcard";
        item.refuse("is not a host name", remedy);
      }
    }
    Boolean metricsOnly =
        section.get(Settings.HTTP_METRICS_ONLY, variables, Variables.HTTP_METRICS_ONLY).flag();
    return new SpeakerSettings.Http(socket, List.copyOf(names), Boolean.TRUE.equals(metricsOnly));
  }
}
