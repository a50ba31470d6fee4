package dev.starling.chaos.kube.lab;

import dev.starling.chaos.bgp.BgpLab;
import dev.starling.chaos.bgp.router.Client;
import dev.starling.chaos.bgp.router.KernelTable;
import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.bgp.router.RouterSetup;
import dev.starling.chaos.kube.KubeCluster;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** BIRD with ECMP between the nodes and the client. It has no BFD and no resilient hashing. */
final class PlannedRouter implements AutoCloseable {
  static final String MANUAL = "docs/guides/bgp-kubernetes.md";

  private static final Pattern EXAMPLE = Pattern.compile("# values\\.yaml\n[^`]*");
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 250;

  private final long startNanos = System.nanoTime();
  private final List<String> nodes;
  private final Router router;
  private final Namespace client;

  PlannedRouter(KubeCluster cluster) {
    nodes = cluster.plan().nodes();
    router = Router.bird(cluster.network().client(), cluster.plane().newFolder("router"));
    // The cluster's sweeper does not know BIRD, which would outlive a Ctrl-C.
    Runtime.getRuntime().addShutdownHook(new Thread(router::close));
    client = Client.behind(router, cluster.network().node("user")).namespace();
    String back =
        "route add 10.79.0.0/24 via %s\nroute add fd79::/64 via %s\n"
            .formatted(Plan.CLIENT_IPV4, Plan.ipv6Of(Plan.CLIENT));
    nodes.forEach(node -> cluster.network().node(node).ip(back));
    router.configure(
        RouterSetup.of(Plan.CLIENT_IPV4, BgpLab.ROUTER_AS)
            .with(addresses().map(address -> Neighbor.of(address, BgpLab.NODE_AS)).toList()));
  }

  /** Returns the manual's Helm values, with this router's addresses. */
  static String valuesIn(String manual) {
    Matcher example = EXAMPLE.matcher(manual);
    if (!example.find()) {
      throw new LabException(MANUAL + " has no example that starts with '# values.yaml'");
    }
    return example
        .group()
        .replace("192.0.2.254", Plan.CLIENT_IPV4)
        .replace("2001:db8::fe", Plan.ipv6Of(Plan.CLIENT));
  }

  Namespace client() {
    return client;
  }

  List<KernelTable.Change> history(String ip) {
    return router.table().changes(ip, startNanos);
  }

  /** Returns the nodes that a route leads to. */
  List<String> nodesOf(KernelTable.Change route) {
    return nodes.stream()
        .filter(node -> route.nextHops().contains(BgpLab.nextHop(route.prefix(), node)))
        .toList();
  }

  void awaitRoute(String ip, List<String> through) {
    router
        .table()
        .await(ip, through.stream().map(node -> BgpLab.nextHop(ip, node)).toList(), LIMIT);
  }

  /**
   * Waits for the first change since a moment that takes a node off a route, and returns its time.
   */
  long awaitRemoval(String ip, String node, long sinceNanos) {
    return router.table().awaitRemoval(ip, BgpLab.nextHop(ip, node), sinceNanos, LIMIT);
  }

  /** The routes do not show this, because graceful restart keeps them. */
  void awaitSessions() {
    Patience.await(
        "all BGP sessions",
        LIMIT,
        () -> {
          Patience.pause(POLL_MILLIS);
          return addresses().allMatch(router::isEstablished);
        },
        () -> router.ask("show protocols"));
  }

  private Stream<String> addresses() {
    return nodes.stream().flatMap(node -> Stream.of(Plan.ipv4Of(node), Plan.ipv6Of(node)));
  }

  @Override
  public void close() {
    router.close();
  }
}
