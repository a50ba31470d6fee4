package dev.starling.chaos.balance;

import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.netns.Remains;
import dev.starling.chaos.nodes.NodeStatus;
import dev.starling.chaos.nodes.Pages;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.nodes.SpeakerSettings;
import dev.starling.chaos.observe.TcpServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;

/** Four hosts with a speaker and a server each, which balance both service IPs, and a client. */
final class BalanceLab implements AutoCloseable {
  static final Plan PLAN = Plan.of(4);
  static final int PORT = 7000;
  static final String SETTING = "checks: [{tcp: " + PORT + "}], balance: true";

  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Duration START_LIMIT = Duration.ofSeconds(90);
  private static final Duration SHARES_LIMIT = Duration.ofSeconds(30);

  /** A status shows new shares shortly before the kernel has them. */
  private static final int WRITE_MILLIS = 500;

  private final Remains remains;
  private final Network network;
  private final Map<String, Speaker> speakers = new TreeMap<>();
  private final List<TcpServer> servers = new ArrayList<>();

  /** Returns once every host has a share. {@code change} gets the settings of all hosts. */
  BalanceLab(Path home, UnaryOperator<SpeakerSettings> change) {
    String prefix = "stl" + ProcessHandle.current().pid();
    remains = Remains.of(home, prefix);
    try {
      network = Network.build(prefix, PLAN);
      SpeakerSettings settings =
          SpeakerSettings.standard(PLAN)
              .withoutServices()
              .withService("web", PLAN.serviceIps(), SETTING);
      var files = new SpeakerFiles(remains.folder(), PLAN, change.apply(settings));
      PLAN.nodes().forEach(node -> start(node, home.resolve("bin/starling"), files));
      Patience.await("warm speakers", START_LIMIT, this::isWarm, this::describe);
      awaitShares(PLAN.firstOwner(), PLAN.nodes());
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  Network network() {
    return network;
  }

  /**
   * Waits until all these {@code nodes} agree on the owner, and give a share to each other only.
   */
  void awaitShares(String owner, List<String> nodes) {
    Patience.await(
        "%s as the owner, and a share for each of %s".formatted(owner, nodes),
        SHARES_LIMIT,
        () -> nodes.stream().allMatch(node -> agrees(node, owner, Set.copyOf(nodes))),
        this::describe);
    Patience.pause(WRITE_MILLIS);
  }

  /**
   * Each node's part of the new flows to {@code ip}, from 0 to 1, in the status of {@code node}.
   */
  SortedMap<String, Double> shares(String node, String ip) {
    return sharesIn(status(node), ip);
  }

  /** The cable goes first, because a host without power reports no closed port. */
  void cutPower(String node) {
    network.onSwitch(Network.cut(node));
    speaker(node).end(Posix.SIGKILL);
  }

  @Override
  public void close() {
    try (remains) {
      speakers.values().forEach(Speaker::retire);
      servers.forEach(TcpServer::close);
    }
  }

  private void start(String node, Path launcher, SpeakerFiles files) {
    // The speakers must add the service IPs themselves, as on real hosts.
    network.node(node).ip("addr flush dev lo scope global\n");
    servers.add(TcpServer.echoing(network.node(node), node, PORT));
    speakers.put(node, new Speaker(node, network.node(node), launcher, files));
  }

  private Speaker speaker(String node) {
    return Objects.requireNonNull(speakers.get(node), node);
  }

  private boolean isWarm() {
    speakers.values().forEach(Speaker::checkAlive);
    return speakers.values().stream().allMatch(Speaker::hasWarmedUp);
  }

  private boolean agrees(String node, String owner, Set<String> nodes) {
    speaker(node).checkAlive();
    String page = status(node);
    return PLAN.serviceIps().stream()
        .allMatch(
            ip ->
                sharesIn(page, ip).keySet().equals(nodes)
                    && NodeStatus.parse(page)
                        .filter(it -> it.ownerOf(ip).equals(owner))
                        .isPresent());
  }

  private String status(String node) {
    return Pages.get(network.node(node), "/status");
  }

  private String describe() {
    return PLAN.nodes().stream()
        .map(node -> "\n  " + node + ": " + balanceIn(status(node)))
        .collect(Collectors.joining());
  }

  private static SortedMap<String, Double> sharesIn(String page, String ip) {
    SortedMap<String, Double> shares = new TreeMap<>();
    for (JsonNode balanced : balanceIn(page)) {
      if (balanced.path("ip").asString().equals(ip)) {
        for (JsonNode share : balanced.path("groups").path(0).path("shares")) {
          shares.put(share.path("node").asString(), share.path("share").asDouble());
        }
      }
    }
    return shares;
  }

  private static JsonNode balanceIn(String page) {
    try {
      return MAPPER.readTree(page).path("balance");
    } catch (JacksonException _) {
      return MissingNode.getInstance();
    }
  }
}
