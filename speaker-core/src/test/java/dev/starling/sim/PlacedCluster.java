package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A simulated cluster whose two services have placement settings and health checks. */
final class PlacedCluster {
  static final Duration DELAY = Duration.ofSeconds(8);

  final SplittableRandom random;
  final Cluster cluster;
  final int size;
  final List<List<String>> prefer = new ArrayList<>();
  final ServiceHealth[] health;
  Duration failback;
  boolean together;
  boolean asDefaults;

  /** Whether two nodes must not answer for an IP at any moment. */
  boolean strict;

  PlacedCluster(long seed, int sizeMin, int sizeMax) {
    random = new SplittableRandom(seed);
    size = random.nextInt(sizeMin, sizeMax + 1);
    cluster = new Cluster(size, random.nextLong(), this::checkMoment);
    cluster.delayMaxNanos = random.nextLong(500_000, 4_000_000);
    cluster.fromFiles = random.nextInt(3) > 0;
    cluster.configuration.placement = this::rules;
    failback = List.of(Duration.ZERO, DELAY, Preference.NEVER).get(random.nextInt(3));
    together = cluster.fromFiles && random.nextBoolean();
    asDefaults = random.nextInt(3) == 0;
    prefer.addAll(Collections.nCopies(size, someNodes()));
    health = new ServiceHealth[size];
    Arrays.fill(health, ServiceHealth.HEALTHY);
  }

  /** Runs a history, and adds its story to a failure. */
  static void run(long seed, int sizeMin, Consumer<PlacedCluster> history) {
    run(seed, sizeMin, 5, history);
  }

  static void run(long seed, int sizeMin, int sizeMax, Consumer<PlacedCluster> history) {
    var placed = new PlacedCluster(seed, sizeMin, sizeMax);
    try {
      history.accept(placed);
    } catch (AssertionError e) {
      String settings = placed.rules(placed.cluster.nodes.getFirst()).toString();
      throw new AssertionError(e.getMessage() + "\n" + settings + "\n" + placed.cluster.story(), e);
    }
  }

  ServiceHealth oneOf(ServiceHealth... choices) {
    return choices[random.nextInt(choices.length)];
  }

  List<String> someNodes() {
    List<String> names =
        new ArrayList<>(IntStream.range(0, size).mapToObj(SimNode::nameOf).toList());
    Collections.shuffle(names, random);
    return names.subList(0, random.nextInt(size + 1));
  }

  private PlacementRules rules(SimNode node) {
    var given = new Preference(prefer.get(node.index), failback);
    Preference own = asDefaults ? Preference.NONE : given;
    ServiceHealth untested = cluster.fromFiles ? ServiceHealth.DEMOTED : ServiceHealth.HEALTHY;
    SortedMap<String, ServiceRule> rules = new TreeMap<>();
    rules.put("web", new ServiceRule(own, together ? cluster.ips.getFirst() : null, untested));
    rules.put("lock", new ServiceRule(own, null, untested));
    rules.values().removeIf(ServiceRule.NONE::equals);
    return new PlacementRules(asDefaults ? given : Preference.NONE, rules);
  }

  void startAll() {
    IntStream.range(0, size).forEach(this::start);
    cluster.runMillis(3_500);
  }

  /** Starts a speaker, whose first check ends some time later. */
  void start(int index) {
    cluster.start(index);
    SimNode node = cluster.nodes.get(index);
    cluster.timeline.in(random.nextLong(800_000_000L), () -> report(node));
  }

  void setHealth(int index, ServiceHealth next) {
    health[index] = cluster.fromFiles ? next : ServiceHealth.HEALTHY;
    report(cluster.nodes.get(index));
  }

  private void report(SimNode node) {
    cluster.say(node.name + " is " + health[node.index]);
    cluster.whenAwake(
        node,
        () ->
            List.of("web", "lock")
                .forEach(
                    name ->
                        cluster.step(
                            node,
                            new Event.HealthChanged(
                                name, health[node.index], ServiceHealth.FULL_WEIGHT, 0, 0))));
  }

  void reload(int index) {
    SimNode node = cluster.nodes.get(index);
    cluster.say(node.name + " prefers " + prefer.get(index));
    cluster.step(node, cluster.configuration.change(node, node.draining));
  }

  /** Returns the nodes of the best health, in the order of preference and hash. */
  List<String> fittest(ServiceIp ip) {
    List<SimNode> able =
        cluster.nodes.stream()
            .filter(node -> node.alive && !node.draining && node.linkUp)
            .filter(node -> health[node.index] != ServiceHealth.EXCLUDED)
            .toList();
    List<SimNode> healthy =
        able.stream().filter(node -> health[node.index] == ServiceHealth.HEALTHY).toList();
    List<SimNode> best = healthy.isEmpty() ? able : healthy;
    ServiceIp key = together && !ip.equals(cluster.uniqueIp) ? cluster.ips.getFirst() : ip;
    List<String> hashed = Rendezvous.order(key, best.stream().map(node -> node.name).toList());
    return best.stream()
        .sorted(
            Comparator.comparingInt(this::position).thenComparingInt(n -> hashed.indexOf(n.name)))
        .map(node -> node.name)
        .toList();
  }

  private int position(SimNode node) {
    int index = prefer.get(node.index).indexOf(node.name);
    return index < 0 ? size : index;
  }

  List<String> answering(ServiceIp ip) {
    return cluster.nodes.stream()
        .filter(node -> node.answers(ip, cluster.nowNanos()))
        .map(node -> node.name)
        .toList();
  }

  /** Checks that all members name the same owners, which answer and are fit, and returns those. */
  SortedMap<ServiceIp, String> agreedOwners() {
    List<SimNode> alive = cluster.nodes.stream().filter(node -> node.alive).toList();
    SortedMap<ServiceIp, String> owners = new TreeMap<>();
    for (ServiceIp ip : cluster.ips) {
      boolean silent = ip.equals(cluster.uniqueIp) && 2 * alive.size() <= size;
      List<String> fittest = silent ? List.of() : fittest(ip);
      assertThat(answering(ip))
          .as(ip.text())
          .hasSize(Math.min(1, fittest.size()))
          .isSubsetOf(fittest);
      answering(ip).forEach(name -> owners.put(ip, name));
    }
    for (SimNode node : alive) {
      assertThat(Objects.requireNonNull(node.speaker.owners()).byIp())
          .as("owners on " + node.name)
          .isEqualTo(owners);
    }
    if (together) {
      assertThat(cluster.ips.subList(0, 3).stream().map(ip -> owners.get(ip)).distinct())
          .hasSize(1);
    }
    return owners;
  }

  private void checkMoment() {
    for (Answering.Entry entry : cluster.answering.now()) {
      ServiceIp ip = entry.ip();
      if (cluster.handovers.withoutExcused(ip, entry.nodes()).size() > 1
          && (strict || (ip.equals(cluster.uniqueIp) && cluster.configuration.unique))) {
        throw new AssertionError(answering(ip) + " answer for " + ip);
      }
    }
  }
}
