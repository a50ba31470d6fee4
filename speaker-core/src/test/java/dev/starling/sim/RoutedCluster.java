package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.core.step.bgpplan.PeerMerge;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.histories.seeds.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A simulated cluster that announces by BGP: {@code web} from every node, {@code lock} likewise but
 * only with a quorum, and {@code db} from its owner.
 */
final class RoutedCluster {
  static final ServiceIp WEB = ServiceIp.of("203.0.113.1");
  static final ServiceIp LOCK = ServiceIp.of("2001:db8:7::2");
  static final ServiceIp DB = ServiceIp.of("203.0.113.3");

  private static final List<String> NAMES = List.of("web", "lock", "db");

  final SplittableRandom random;
  final Cluster cluster;
  final int size;
  final ServiceHealth[] health;
  final boolean[] fastWithdrawal;

  /** Whether the simulation's services on layer 2 exist too. */
  final boolean layer2;

  boolean uniqueOwner;

  /** The IP of {@code web} in the file of each node; a missing node lacks the service. */
  final Map<Integer, ServiceIp> webIps = new HashMap<>();

  /** The IPs that must have a next hop with the address at every moment. */
  List<ServiceIp> lossless = List.of();

  private RoutedCluster(long seed, int sizeMin, int sizeMax) {
    random = new SplittableRandom(seed);
    size = random.nextInt(sizeMin, sizeMax + 1);
    cluster = new Cluster(size, random.nextLong(), this::checkMoment);
    cluster.delayMaxNanos = random.nextLong(500_000, 4_000_000);
    cluster.fromFiles = true;
    health = new ServiceHealth[size];
    Arrays.fill(health, ServiceHealth.HEALTHY);
    fastWithdrawal = new boolean[size];
    all().forEach(index -> webIps.put(index, WEB));
    layer2 = random.nextBoolean();

    SortedMap<String, ServiceRule> rules = new TreeMap<>();
    NAMES.forEach(
        name ->
            rules.put(
                name + "-bgp", new ServiceRule(Preference.NONE, null, ServiceHealth.DEMOTED)));
    AddressMode mode = random.nextBoolean() ? AddressMode.OWNER : AddressMode.HEALTHY;
    cluster.configuration.addresses = Map.of("web-bgp", mode, "lock-bgp", mode, "db-bgp", mode);
    cluster.configuration.placement = _ -> new PlacementRules(Preference.NONE, rules);
    cluster.configuration.elected = this::elected;
    cluster.configuration.bgp = this::plan;
  }

  /** Runs histories, and adds the story to a failure. */
  static void simulate(int share, int sizeMin, int sizeMax, Consumer<RoutedCluster> history) {
    assertThat(
            Histories.firstFailure(
                Seeds.share(share),
                seed -> {
                  var routed = new RoutedCluster(seed, sizeMin, sizeMax);
                  try {
                    history.accept(routed);
                  } catch (AssertionError e) {
                    throw new AssertionError(e.getMessage() + "\n" + routed.cluster.story(), e);
                  }
                }))
        .isEmpty();
  }

  private List<ServicePlan> elected(List<ServicePlan> onLayer2) {
    var db =
        ServicePlan.alike(
            "db-bgp",
            new TreeSet<>(Set.of(DB)),
            new TreeSet<>(Set.of(ServicePlan.ROUTED)),
            null,
            uniqueOwner);
    return Stream.concat(layer2 ? onLayer2.stream() : Stream.empty(), Stream.of(db)).toList();
  }

  private BgpPlan plan(SimNode node) {
    Neighbor router = Neighbors.plain("router", ServiceNetwork.ROUTER, 65000, 65001);
    var peer = new PeerCandidate(router, 65001, null, "settings", new TreeMap<>());
    Peering peering =
        new PeerMerge(node.name, cluster.network.bindOf(node.index))
            .merge(BgpSettings.NONE, List.of(peer), List.of(), Peering.NONE);
    List<RoutedService> services =
        new ArrayList<>(
            List.of(service("lock", LOCK, false, true), service("db", DB, true, uniqueOwner)));
    ServiceIp web = webIps.get(node.index);
    if (web != null) {
      services.add(service("web", web, false, false));
    }
    return new BgpPlan(peering, services, fastWithdrawal[node.index], Duration.ZERO);
  }

  private static RoutedService service(
      String name, ServiceIp ip, boolean ownerOnly, boolean unique) {
    return new RoutedService(
        name + "-bgp",
        new TreeSet<>(Set.of(ip)),
        List.of(Advertisement.PLAIN),
        false,
        ownerOnly,
        unique,
        "");
  }

  void startAll() {
    all().forEach(this::start);
    cluster.runMillis(4_000);
  }

  void start(int index) {
    cluster.start(index);
    cluster.timeline.in(random.nextLong(500_000_000L), () -> setHealth(index, health[index]));
  }

  void setHealth(int index, ServiceHealth next) {
    health[index] = next;
    SimNode node = cluster.nodes.get(index);
    cluster.say(node.name + " is " + next);
    cluster.whenAwake(
        node,
        () ->
            NAMES.forEach(
                name ->
                    cluster.step(
                        node,
                        new Event.HealthChanged(
                            name + "-bgp", health[index], ServiceHealth.FULL_WEIGHT, 0, 0))));
  }

  void reload(int index) {
    SimNode node = cluster.nodes.get(index);
    cluster.step(node, cluster.configuration.change(node, node.draining));
  }

  void cutPower(int index) {
    cluster.faults.cut(index);
    cluster.kill(index);
  }

  List<Integer> all() {
    return IntStream.range(0, size).boxed().toList();
  }

  List<Integer> alive() {
    return all().stream().filter(index -> cluster.nodes.get(index).alive).toList();
  }

  int oneOf(List<Integer> indexes) {
    return indexes.get(random.nextInt(indexes.size()));
  }

  List<Integer> nextHops(ServiceIp ip) {
    return cluster.router.nextHops(ip);
  }

  /** Returns the nodes in service that have the best health, if that is not excluded. */
  List<Integer> fittest() {
    List<Integer> able =
        alive().stream()
            .filter(
                index ->
                    !cluster.nodes.get(index).draining
                        && health[index] != ServiceHealth.EXCLUDED
                        && !cluster.router.refused.contains(index))
            .toList();
    List<Integer> healthy =
        able.stream().filter(index -> health[index] == ServiceHealth.HEALTHY).toList();
    return healthy.isEmpty() ? able : healthy;
  }

  /** Checks that the router uses exactly the fittest nodes, and one of them for {@code db}. */
  void assertRouted() {
    List<Integer> fittest = fittest();
    boolean quorum = 2 * alive().size() > size;
    assertThat(nextHops(WEB)).as("web").isEqualTo(fittest);
    assertThat(nextHops(LOCK)).as("lock").isEqualTo(quorum ? fittest : List.of());
    assertThat(nextHops(DB))
        .as("db")
        .hasSize(uniqueOwner && !quorum ? 0 : Math.min(1, fittest.size()))
        .isSubsetOf(fittest);
  }

  private void checkMoment() {
    for (ServiceIp ip : lossless) {
      List<Integer> hops = nextHops(ip);
      if (hops.isEmpty() || !hops.stream().allMatch(index -> cluster.addresses.has(index, ip))) {
        throw new AssertionError("packets for " + ip + " are lost; next hops " + hops);
      }
    }
  }
}
