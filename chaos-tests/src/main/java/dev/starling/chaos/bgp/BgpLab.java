package dev.starling.chaos.bgp;

import dev.starling.chaos.bgp.router.Client;
import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.bgp.router.RouterSetup;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.netns.Remains;
import dev.starling.chaos.observe.Application;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Nodes and a router on one switch, and a client behind the router. Each node has an application
 * that serves the service IPs, but does not have these addresses. One lab at a time in a JVM.
 */
public final class BgpLab implements AutoCloseable {
  /** The IPv4 service IP, outside every subnet of the lab. */
  public static final String IPV4 = "198.51.100.100";

  /** The IPv6 service IP. */
  public static final String IPV6 = "2001:db8::100";

  /** Both service IPs. */
  public static final List<String> IPS = List.of(IPV4, IPV6);

  /** The AS of all nodes. */
  public static final long NODE_AS = 65001;

  /** The router's AS. */
  public static final long ROUTER_AS = 65000;

  /** The router's number on the switch. */
  public static final int ROUTER = 254;

  /** How long the lab waits for anything. */
  public static final Duration LIMIT = Duration.ofSeconds(45);

  private final Path home;
  private final Plan plan;
  private final Remains remains;
  private final Network network;
  private final Router router;
  private final Client client;
  private final Deque<Runnable> closers = new ConcurrentLinkedDeque<>();
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * Builds the network. The router's daemon does not run yet.
   *
   * @param kind {@link Router#bird} or {@link Router#frr}
   * @param ips the addresses that the applications serve
   */
  public BgpLab(Path home, int nodes, BiFunction<Namespace, Path, Router> kind, List<String> ips) {
    this.home = home;
    plan = new Plan(IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList(), IPV4, IPV6);
    String prefix = "stl" + ProcessHandle.current().pid();
    remains = Remains.of(home, prefix);
    try {
      network = Network.build(prefix, plan);
      router = kind.apply(network.attach("router", ROUTER), folder().resolve("router"));
      onClose(router::detach);
      client = Client.behind(router, network.node("user"));
      plan.nodes().forEach(node -> prepare(node, ips));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Returns the project's folder. */
  public Path home() {
    return home;
  }

  /** Returns the folder for the lab's files. */
  public Path folder() {
    return remains.folder();
  }

  /** Returns the nodes and the service IPs. */
  public Plan plan() {
    return plan;
  }

  /** Returns the nodes' names. */
  public List<String> nodes() {
    return plan.nodes();
  }

  /** Returns the network. Its own client is a neighbour of the nodes. */
  public Network network() {
    return network;
  }

  /** Returns the nodes' default gateway. */
  public Router router() {
    return router;
  }

  /** Returns the client behind the router. */
  public Client client() {
    return client;
  }

  /** Returns a router configuration with an IPv4 and an IPv6 session to each node. */
  public RouterSetup sessions(UnaryOperator<Neighbor> change) {
    return RouterSetup.of(Plan.ipv4Of(ROUTER), ROUTER_AS)
        .with(
            nodes().stream()
                .flatMap(node -> Stream.of(Plan.ipv4Of(node), Plan.ipv6Of(node)))
                .map(address -> change.apply(Neighbor.of(address, NODE_AS)))
                .toList());
  }

  /** Returns the address of {@code node} in the family of {@code ip}. */
  public static String nextHop(String ip, String node) {
    return ip.contains(":") ? Plan.ipv6Of(node) : Plan.ipv4Of(node);
  }

  /** Waits until the router forwards each of {@code ips} to exactly {@code nodes}. */
  public void awaitRoutes(List<String> ips, List<String> nodes) {
    for (String ip : ips) {
      router.table().await(ip, nodes.stream().map(node -> nextHop(ip, node)).toList(), LIMIT);
    }
  }

  /** Puts {@code ip} on the loopback of every node, for a service without a managed address. */
  public void addAddress(String ip) {
    nodes().forEach(node -> network.node(node).ip("addr add " + ip + " dev lo\n"));
  }

  /** Returns the name of each process on a node, by process id. */
  public SortedMap<Long, String> processes(String node) {
    SortedMap<Long, String> names = new TreeMap<>();
    String pids = Command.run(List.of("ip", "netns", "pids", network.node(node).name()));
    for (String pid : pids.lines().toList()) {
      try {
        names.put(Long.valueOf(pid), Files.readString(Path.of("/proc", pid, "comm")).strip());
      } catch (IOException e) {
        // It has ended meanwhile.
      }
    }
    return names;
  }

  /** Kills a node's process with that name, and returns the moment before. */
  public long kill(String node, String name) {
    SortedMap<Long, String> all = processes(node);
    long pid =
        all.keySet().stream()
            .filter(each -> name.equals(all.get(each)))
            .findFirst()
            .orElseThrow(
                () -> new LabException("%s runs no %s, but %s".formatted(node, name, all)));
    long nanos = System.nanoTime();
    Posix.signal(pid, Posix.SIGKILL);
    return nanos;
  }

  /**
   * Drops all frames of a node, kills its processes, and returns the moment before. The router
   * keeps its carrier, as it does behind a switch.
   */
  public long powerOff(String node) {
    long nanos;
    try (Command rules = network.armRules()) {
      // The clock starts when nft has the rule, not when nft starts.
      Patience.pause(50);
      nanos = rules.fire(Network.mute(node) + Network.deafen(node));
      rules.finish();
    }
    Patience.await(
        "the end of all processes of " + node,
        LIMIT,
        () -> {
          SortedMap<Long, String> left = processes(node);
          left.keySet().forEach(pid -> Posix.signal(pid, Posix.SIGKILL));
          return left.isEmpty();
        },
        () -> processes(node).toString());
    return nanos;
  }

  /** Runs {@code closer} when the lab closes, before the earlier ones. */
  public void onClose(Runnable closer) {
    closers.push(closer);
  }

  /** Leaves the network and its processes in place when the lab closes. */
  public void keep() {
    remains.keep();
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      try (remains) {
        closers.forEach(Runnable::run);
      }
    }
  }

  private void prepare(String node, List<String> ips) {
    Namespace namespace = network.node(node);
    namespace.ip(
        """
        addr del %s/32 dev lo
        addr del %s/128 dev lo
        route add default via %s
        route add default via %s
        """
            .formatted(IPV4, IPV6, Plan.ipv4Of(ROUTER), Plan.ipv6Of(ROUTER)));
    // The echoes bind addresses that the speaker adds later.
    for (String family : List.of("ipv4", "ipv6")) {
      namespace.call(
          () -> Files.writeString(Path.of("/proc/sys/net", family, "ip_nonlocal_bind"), "1"));
    }
    onClose(new Application(namespace, node, ips)::close);
  }
}
