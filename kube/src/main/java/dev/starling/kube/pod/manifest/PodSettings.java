package dev.starling.kube.pod.manifest;

import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Needs;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Fault;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.config.bgp.FrrSettings;
import dev.starling.settings.config.bgp.PeerEntry;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link StaticPod} takes from the speakers' settings file: its ports, and whether it
 * needs a container for FRR, with which capabilities. The Pod and the file must agree. With another
 * HTTP port, for example, the kubelet's probes would fail, and it would restart a healthy speaker.
 *
 * <p>All control-plane nodes get the same two files, so {@link #read} reads the settings as each
 * node would. It refuses a file that is valid on a host but cannot work in the Pod, such as one
 * whose key is outside the mounted folder. The operator would otherwise learn of that from a
 * failing Pod, perhaps with no API server to ask for its log. See {@code
 * ManifestCommandTest.thePodFollowsAGivenFile}.
 *
 * @param frr whether it needs FRR's container
 * @param capabilities those of that container
 * @param passwordFiles as the settings spell them
 */
public record PodSettings(
    int port,
    int httpPort,
    boolean frr,
    List<String> capabilities,
    SortedSet<String> passwordFiles) {
  /** Those of the generated settings without BGP. */
  public static final PodSettings DEFAULT =
      new PodSettings(
          StaticPod.PORT, StaticPod.HTTP_PORT, /* frr= */ false, List.of(), new TreeSet<>());

  /** The remedy for {@link #usesAPortOfTheDaemonSet}. */
  public static final String OWN_PORTS =
      "beside it, write port: " + StaticPod.PORT + " and http.port: " + StaticPod.HTTP_PORT;

  private static final Set<Integer> DAEMON_SET_PORTS = Set.of(7946, 7947, 7473);
  private static final int PRIVILEGED_PORT_MAX = 1_023;
  private static final List<String> FOR_BFDD_AND_ZEBRA =
      List.of("NET_ADMIN", "NET_BIND_SERVICE", "NET_RAW", "SETPCAP", "SYS_ADMIN");

  /** A settings file that is faulty, or that cannot work in the Pod. */
  public static final class Unfit extends Exception {
    private static final long serialVersionUID = 1L;

    private Unfit(String message) {
      super(message);
    }
  }

  /** Reads the file {@code name} as each of its nodes would. */
  public static PodSettings read(String name, byte[] content) throws Unfit {
    List<String> nodes = ConfigFile.nodeNames(content);
    List<SpeakerSettings> configs = new ArrayList<>();
    for (String node : nodes.isEmpty() ? List.of("node") : nodes) {
      ConfigFile.Reading reading = ConfigFile.read(content, Surroundings.named(node));
      List<Fault> faults = reading.faults();
      if (!faults.isEmpty()) {
        throw new Unfit(
            faults.stream().map(fault -> fault.text(name)).collect(Collectors.joining("\n")));
      }
      SpeakerSettings config = Objects.requireNonNull(reading.config());
      if (config.bgp().enabled()) {
        // The Pod then has the variable.
        reading = ConfigFile.read(content, Surroundings.named(node), StaticPod.FRR_SOCKETS);
        config = Objects.requireNonNull(reading.config());
      }
      String obstacle =
          nodes.isEmpty() || config.node().equals(node)
              ? obstacle(config)
              : "node: all nodes get this file; leave it out, and list every node in peers";
      if (obstacle != null) {
        throw new Unfit(name + ": " + obstacle);
      }
      configs.add(config);
    }
    return of(configs);
  }

  /** Whether the Pod and the DaemonSet could not run on one node. */
  public boolean usesAPortOfTheDaemonSet() {
    return DAEMON_SET_PORTS.contains(port) || DAEMON_SET_PORTS.contains(httpPort);
  }

  private static PodSettings of(List<SpeakerSettings> configs) {
    SpeakerSettings first = configs.getFirst();
    int listenPort = first.bgp().listenPort();
    List<String> capabilities = List.of();
    if (configs.stream()
        .flatMap(config -> Needs.of(config.router(), "").stream())
        .anyMatch(daemon -> daemon != Daemon.BGPD)) {
      capabilities = FOR_BFDD_AND_ZEBRA;
    } else if (listenPort > 0 && listenPort <= PRIVILEGED_PORT_MAX) {
      capabilities = List.of("NET_BIND_SERVICE");
    }
    return new PodSettings(
        first.port(),
        first.http().address().getPort(),
        first.bgp().enabled(),
        capabilities,
        passwordFiles(first));
  }

  private static @Nullable String obstacle(SpeakerSettings config) {
    InetAddress http = config.http().address().getAddress();
    FrrSettings frr = config.frr();
    if (config.kubernetes() != null) {
      return "kubernetes: a static Pod runs without the API server; give peers and services";
    }
    if (!Set.of("key", "./key", StaticPod.FOLDER + "/key").contains(config.keyFile())) {
      return "keyFile: the Pod's key is " + StaticPod.FOLDER + "/key; write keyFile: key";
    }
    if (!http.isAnyLocalAddress() && !http.getHostAddress().equals("127.0.0.1")) {
      return "http.address: the Pod's probes ask 127.0.0.1; leave it out, or give 0.0.0.0";
    }
    if (config.bgp().enabled()
        && !frr.equals(
            new FrrSettings(
                FrrSettings.DEFAULT.programs(),
                StaticPod.FRR_SOCKETS,
                /* external= */ true,
                frr.guardTimeout()))) {
      return "bgp.frr: the Pod has its own container for FRR; leave it out";
    }
    return passwordFiles(config).stream()
        .filter(file -> !isMounted(file))
        .findFirst()
        .map(_ -> "passwordFile: the Pod sees only " + StaticPod.FOLDER + "; give a file in there")
        .orElse(null);
  }

  private static boolean isMounted(String file) {
    return (!file.startsWith("/") || file.startsWith(StaticPod.FOLDER + "/"))
        && !file.contains("../");
  }

  private static SortedSet<String> passwordFiles(SpeakerSettings config) {
    return config.bgpSection().peers().stream()
        .map(PeerEntry::passwordFile)
        .filter(Objects::nonNull)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
