package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A simulated cluster with {@code spread: even}, which records each move that a client sees. */
final class SpreadCluster {
  static final long CALM_MILLIS = 7_000;

  final SplittableRandom random;
  final Cluster cluster;
  final int size;
  final List<ServicePlan> services = new ArrayList<>();
  final SortedMap<String, ServiceRule> rules = new TreeMap<>();
  final Set<Integer> withoutSetting = new HashSet<>();
  Duration failback = Duration.ZERO;

  /** Whether two nodes must not answer for an IP at any moment. Unique IPs always have that. */
  boolean strict = true;

  private final Map<ServiceIp, String> lastOwners = new HashMap<>();
  private final List<ServiceIp> moves = new ArrayList<>();
  private int created;

  private SpreadCluster(long seed, int sizeMin) {
    random = new SplittableRandom(seed);
    size = random.nextInt(sizeMin, 6);
    cluster = new Cluster(size, random.nextLong(), () -> {});
    cluster.timeline.eventsMax = 2_000_000;
    cluster.delayMaxNanos = random.nextLong(500_000, 8_000_000);
    cluster.configuration.elected = _ -> services;
    cluster.configuration.spreadsEvenly = node -> !withoutSetting.contains(node.index);
    cluster.configuration.placement =
        _ -> new PlacementRules(new Preference(null, failback), rules);
    cluster.afterStep =
        (_, effects) -> {
          if (effects.stream().anyMatch(Effect.Publish.class::isInstance)) {
            observe();
          }
        };
  }

  static void run(long seed, int sizeMin, Consumer<SpreadCluster> history) {
    var spread = new SpreadCluster(seed, sizeMin);
    try {
      history.accept(spread);
    } catch (AssertionError e) {
      throw new AssertionError(
          "%s\nfiles: %s, failback: %s\n%s"
              .formatted(
                  e.getMessage(),
                  spread.cluster.fromFiles,
                  spread.failback,
                  spread.cluster.story()),
          e);
    }
  }

  /** Starts all nodes with some services, and checks that each IP has its owner at once. */
  void start() {
    for (int left = random.nextInt(2, 4 * size); left > 0; left--) {
      add(null);
    }
    IntStream.range(0, size).forEach(cluster::start);
    assertThat(movesWithin(CALM_MILLIS)).as("moves at the start").isEmpty();
  }

  /** Adds a service with one IP, or with two that stay together. */
  ServicePlan add(@Nullable SortedSet<String> nodes) {
    created++;
    int number = 1 + created * 37 % 199;
    ServiceIp first = ServiceIp.of("192.0.2." + number);
    SortedSet<ServiceIp> ips = new TreeSet<>(List.of(first));
    if (random.nextInt(4) == 0) {
      ips.add(ServiceIp.of("2001:db8::" + number));
      if (cluster.fromFiles) {
        rules.put("s" + number, new ServiceRule(Preference.NONE, first, ServiceHealth.HEALTHY));
      }
    }
    var service =
        new ServicePlan(
            "s" + number,
            ips,
            cluster.fromFiles ? null : first,
            Eligibility.alike(nodes, new TreeSet<>(List.of(SimNode.LINK))),
            size > 2 && random.nextInt(4) == 0,
            new TreeMap<>());
    services.add(service);
    cluster.say("add " + ips + " on " + nodes);
    return service;
  }

  /** Each node gets the plan at a time of its own. */
  void publish(long withinMillis) {
    for (SimNode node : cluster.nodes) {
      cluster.timeline.in(
          random.nextLong(withinMillis * 1_000_000),
          () ->
              cluster.whenAwake(
                  node,
                  () -> cluster.step(node, cluster.configuration.change(node, node.draining))));
    }
  }

  private void observe() {
    for (ServicePlan service : services) {
      for (ServiceIp ip : service.ips()) {
        List<String> names =
            cluster.handovers.answering(ip).stream().map(node -> node.name).toList();
        if (names.size() > 1 && (strict || service.unique())) {
          throw new AssertionError(names + " answer for " + ip);
        }
        if (names.size() == 1 && ip.equals(service.ips().getFirst())) {
          String before = lastOwners.put(ip, names.getFirst());
          if (before != null && !names.contains(before)) {
            moves.add(ip);
          }
        }
      }
    }
  }

  /** Runs on, and returns the first IP of a service for each of its moves since the last call. */
  List<ServiceIp> movesWithin(long millis) {
    cluster.runMillis(millis);
    observe();
    List<ServiceIp> seen = List.copyOf(moves);
    moves.clear();
    return seen;
  }

  /** Checks that one node answers for all IPs of a service, and that all members name it. */
  String owner(ServicePlan service) {
    Set<String> names = new HashSet<>();
    for (ServiceIp ip : service.ips()) {
      List<SimNode> answering =
          cluster.nodes.stream().filter(node -> node.answers(ip, cluster.nowNanos())).toList();
      assertThat(answering).as("answers for " + ip).hasSize(1);
      names.add(answering.getFirst().name);
      cluster.nodes.stream()
          .filter(node -> node.alive)
          .forEach(node -> names.add(Objects.requireNonNull(node.speaker.owners()).byIp().get(ip)));
    }
    assertThat(names).as("owners of " + service.ips()).hasSize(1);
    return names.iterator().next();
  }

  List<ServiceIp> ipsOf(int index) {
    return services.stream()
        .filter(it -> owner(it).equals(SimNode.nameOf(index)))
        .map(it -> it.ips().getFirst())
        .toList();
  }

  /** Checks that nodes which may own the same services differ by one at most. */
  void assertEven() {
    Map<List<Boolean>, List<Integer>> loads = new HashMap<>();
    for (SimNode node : cluster.nodes) {
      if (node.alive && !node.draining) {
        loads
            .computeIfAbsent(
                services.stream().map(it -> it.eligibility().of(node.name) != null).toList(),
                _ -> new ArrayList<>())
            .add(ipsOf(node.index).size());
      }
    }
    loads
        .values()
        .forEach(
            each ->
                assertThat(Collections.max(each) - Collections.min(each))
                    .as("loads " + each)
                    .isLessThan(2));
  }

  /** Checks that no speaker changes its share any more. */
  void assertQuiet() {
    var before = cluster.afterStep;
    cluster.afterStep =
        (_, effects) -> assertThat(effects).noneMatch(Effect.Broadcast.class::isInstance);
    cluster.runMillis(2_500);
    cluster.afterStep = before;
  }
}
