package dev.starling.chaos.bgp;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.NodeStatus;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.nodes.SpeakerSettings;
import dev.starling.chaos.nodes.StatusPage;
import dev.starling.chaos.observe.TcpServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Starling on the nodes of a {@link BgpLab}. All nodes have the same settings file, byte for byte,
 * except while one drains. The file {@code password} beside it holds {@link #PASSWORD}.
 */
public final class StarlingSpeakers implements Speakers {
  /** Closes while the application serves on, so only the withdrawal can lose a datagram. */
  private static final int HEALTH_PORT = 7781;

  /** The TCP MD5 password. */
  public static final String PASSWORD = "lab-only";

  /** The check that {@link #setHealthy} decides, in flow form without its braces. */
  public static final String CHECK = "tcp: " + HEALTH_PORT;

  /** A peer that stays starved of CPU for this long is taken as it is. */
  private static final Duration CALM_LIMIT = Duration.ofSeconds(30);

  /** Gives a node its own name and /run/starling. {@code ip netns exec} keeps the mount private. */
  @SuppressWarnings("InlineFormatString")
  private static final String LAUNCHER =
      """
      #!/bin/sh -e
      mkdir -p /run/starling '%1$s/run'
      mount --bind '%1$s/run' /run/starling
      export STARLING_CONTROL_DIR='%1$s/control'
      STARLING_NODE=%2$s exec '%3$s/bin/starling' "$@"
      """;

  private final BgpLab lab;
  private final SpeakerFiles files;
  private final String head;
  private final Map<String, Speaker> speakers = new ConcurrentHashMap<>();
  private final Map<String, StatusPage> pages = new ConcurrentHashMap<>();
  private final Map<String, TcpServer> healthy = new ConcurrentHashMap<>();
  private String settings = "";

  /** Prepares the nodes' folders. No speaker runs yet. */
  public StarlingSpeakers(BgpLab lab) {
    this(lab, Plan::ipv4Of);
  }

  /** The same for nodes that have other addresses than the lab gave them. */
  public StarlingSpeakers(BgpLab lab, UnaryOperator<String> addressOf) {
    this.lab = lab;
    files = new SpeakerFiles(lab.folder(), lab.plan(), SpeakerSettings.standard(lab.plan()));
    String peers =
        lab.nodes().stream()
            .map(node -> "  - {name: %s, address: %s}\n".formatted(node, addressOf.apply(node)))
            .collect(Collectors.joining());
    head =
        lab.nodes().size() == 1
            ? "keyFile: key\noneNodeCluster: true\nbind: " + addressOf.apply("n1") + "\n"
            : "keyFile: key\npeers:\n" + peers;
    for (String node : lab.nodes()) {
      files.write(node, "password", PASSWORD + "\n");
      pages.put(node, new StatusPage(lab.network().node(node), 200));
      setHealthy(node, true);
    }
    lab.onClose(this::close);
  }

  /** Writes the sections {@code bgp} and {@code services} on every node, and reloads them. */
  public void configure(String yaml) {
    settings = yaml;
    lab.nodes().forEach(node -> drain(node, false));
  }

  /** Starts a speaker on every node. */
  public void startAll() {
    lab.nodes().forEach(this::start);
  }

  @Override
  public void start(String node) {
    Speaker earlier = speakers.get(node);
    if (earlier != null) {
      earlier.awaitEnd(BgpLab.LIMIT);
      earlier.startAgain();
      return;
    }
    String script = LAUNCHER.formatted(lab.folder().resolve(node), node, lab.home());
    Path launcher = files.write(node, "launch", script);
    if (!launcher.toFile().setExecutable(true)) {
      throw new LabException("cannot make " + launcher + " executable");
    }
    speakers.put(node, new Speaker(node, lab.network().node(node), launcher, files));
  }

  @Override
  public long signal(String node, int signal) {
    boolean ends = signal == Posix.SIGKILL || signal == Posix.SIGTERM || signal == Posix.SIGUSR1;
    return ends ? speaker(node).end(signal) : speaker(node).signal(signal);
  }

  @Override
  public long drain(String node, boolean drain) {
    long nanos = System.nanoTime();
    files.write(node, "starling.yaml", head + settings + (drain ? "drain: true\n" : ""));
    // A speaker that does not answer yet has no handler for the signal, and will read the file.
    if (speakers.containsKey(node) && status(node).isPresent() && !speaker(node).isTold()) {
      speaker(node).signal(Posix.SIGHUP);
    }
    return nanos;
  }

  @Override
  public long setHealthy(String node, boolean passes) {
    long nanos = System.nanoTime();
    if (passes) {
      healthy.computeIfAbsent(
          node, _ -> TcpServer.naming(lab.network().node(node), node, HEALTH_PORT));
    } else {
      Optional.ofNullable(healthy.remove(node)).ifPresent(TcpServer::close);
    }
    return nanos;
  }

  /** Waits until {@code nodes} are one group without other members. */
  public void awaitGroup(List<String> nodes) {
    Patience.await(
        "one group of " + nodes,
        BgpLab.LIMIT,
        () -> nodes.stream().allMatch(node -> isMemberOf(node, nodes)),
        () -> nodes.stream().map(node -> node + ": " + status(node)).toList().toString());
  }

  @Override
  public void awaitCalm() {
    awaitGroup(lab.nodes());
    Patience.within(
        CALM_LIMIT, () -> lab.nodes().stream().map(this::speaker).allMatch(Speaker::hasWarmedUp));
  }

  /** Whether a node drains, as a member of exactly this group. */
  public boolean isDrainingIn(String node, List<String> group) {
    return status(node)
        .filter(status -> status.state().equals("DRAINING"))
        .filter(status -> Set.copyOf(status.members()).equals(Set.copyOf(group)))
        .isPresent();
  }

  /** Whether a node answers ARP or NDP for an IP. */
  public boolean answers(String node, String ip) {
    return status(node).filter(status -> status.answersFor(ip)).isPresent();
  }

  /** Returns the speaker of a node that was started. */
  public Speaker speaker(String node) {
    return Objects.requireNonNull(speakers.get(node), node);
  }

  /** Returns the speakers' files. */
  public SpeakerFiles files() {
    return files;
  }

  private Optional<NodeStatus> status(String node) {
    return Objects.requireNonNull(pages.get(node), node).last();
  }

  private boolean isMemberOf(String node, List<String> group) {
    speaker(node).checkAlive();
    return status(node)
        .filter(
            status -> status.isServing() && Set.copyOf(status.members()).equals(Set.copyOf(group)))
        .isPresent();
  }

  private void close() {
    speakers.values().forEach(Speaker::retire);
    pages.values().forEach(StatusPage::close);
    healthy.values().forEach(TcpServer::close);
  }
}
