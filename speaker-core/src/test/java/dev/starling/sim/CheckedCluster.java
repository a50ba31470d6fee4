package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.health.Penalty;
import dev.starling.core.health.Thresholds;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.sim.SimChecks.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Simulated hosts that each check their own application, and all check one shared server. */
final class CheckedCluster {
  static final long MS = 1_000_000;
  static final long STALL_MILLIS = 3_000;

  private static final List<String> SERVICES = List.of("web", "lock");

  final SplittableRandom random;
  final Cluster cluster;
  final int size;
  final Server[] applications;
  Server shared = Server.UP;
  Penalty sharedPenalty;
  Thresholds sharedThresholds;
  Duration failback;

  /** The only node that may own each IP; empty while the IPs may move. */
  Map<ServiceIp, String> pinned = Map.of();

  /** Whether a pinned owner must not release its IP even for a moment. */
  boolean uninterrupted;

  /** The node and the service of each request to repeat checks. */
  final List<String> reruns = new ArrayList<>();

  private final Map<SimNode, SimChecks> checks = new HashMap<>();
  private final List<String> prefer;
  private final boolean together;
  private final boolean even;

  private CheckedCluster(long seed) {
    random = new SplittableRandom(seed);
    size = oneOf(2, 2, 3, 4);
    cluster = new Cluster(size, random.nextLong(), this::checkMoment);
    cluster.delayMaxNanos = random.nextLong(MS / 2, 4 * MS);
    cluster.fromFiles = true;
    cluster.graceNanos = 30_000 * MS;
    cluster.stallNanos = STALL_MILLIS * MS;
    cluster.timeline.eventsMax = 2_000_000;
    cluster.configuration.unique = size > 2 && random.nextBoolean();
    cluster.configuration.placement = _ -> rules();
    cluster.afterStep = this::afterStep;
    applications = new Server[size];
    Arrays.fill(applications, Server.UP);
    sharedPenalty = Penalty.of(ServiceHealth.DEMOTED, oneOf(15, ServiceHealth.FULL_WEIGHT));
    sharedThresholds = oneOf(Thresholds.DEFAULT, new Thresholds(1, 2, 1), new Thresholds(3, 4, 4));
    failback = oneOf(Duration.ZERO, Duration.ofSeconds(2), Preference.NEVER);
    List<String> names =
        new ArrayList<>(IntStream.range(0, size).mapToObj(SimNode::nameOf).toList());
    Collections.shuffle(names, random);
    prefer = names.subList(0, oneOf(0, 0, 1, size));
    together = random.nextInt(3) == 0;
    even = random.nextInt(4) == 0;
    cluster.configuration.spreadsEvenly = _ -> even;
  }

  /** Runs a share of the histories, and adds the story to a failure. */
  static void simulate(int divisor, Consumer<CheckedCluster> history) {
    assertThat(Histories.firstFailure(Seeds.share(divisor), s -> run(s, history))).isEmpty();
  }

  static void run(long seed, Consumer<CheckedCluster> history) {
    var hosts = new CheckedCluster(seed);
    try {
      history.accept(hosts);
    } catch (AssertionError e) {
      throw new AssertionError(
          "%s\n%s %s even=%s %s\n%s"
              .formatted(
                  e.getMessage(),
                  hosts.sharedPenalty,
                  hosts.sharedThresholds,
                  hosts.even,
                  hosts.rules(),
                  hosts.cluster.story()),
          e);
    }
  }

  @SafeVarargs
  final <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private PlacementRules rules() {
    var preference = new Preference(prefer, failback);
    ServiceIp leader = together ? cluster.ips.getFirst() : null;
    SortedMap<String, ServiceRule> rules = new TreeMap<>();
    rules.put("web", new ServiceRule(preference, leader, ServiceHealth.DEMOTED));
    rules.put("lock", new ServiceRule(preference, null, ServiceHealth.DEMOTED));
    return new PlacementRules(Preference.NONE, rules);
  }

  /** Starts all speakers, and waits until the failback time and the even spread have acted. */
  void startAll() {
    IntStream.range(0, size).forEach(this::start);
    cluster.runMillis(even ? 15_000 : 8_000);
  }

  void start(int index) {
    cluster.start(index);
    SimNode node = cluster.nodes.get(index);
    Penalty full = Penalty.of(ServiceHealth.DEMOTED, ServiceHealth.FULL_WEIGHT);
    var started =
        new SimChecks(
            cluster,
            node,
            SERVICES,
            List.of(
                new SimChecks.Check("app", full, Thresholds.DEFAULT, () -> applications[index]),
                new SimChecks.Check(
                    "shared",
                    sharedPenalty,
                    sharedThresholds,
                    () -> cluster.faults.carriesIp(index, index) ? shared : Server.HANGING)));
    checks.put(node, started);
    started.start(random.nextLong(SimChecks.INTERVAL.toNanos()));
  }

  /** Replaces a speaker within its restart grace. */
  void restart(int index) {
    SimNode node = cluster.nodes.get(index);
    cluster.say("restart " + node.name);
    cluster.step(node, new Event.RestartRequested());
    cluster.timeline.in(random.nextLong(1_500, 3_000) * MS, () -> start(index));
  }

  void setShared(Server next) {
    cluster.say("the shared server is " + next);
    shared = next;
  }

  SimChecks checksOf(int index) {
    return Objects.requireNonNull(checks.get(cluster.nodes.get(index)));
  }

  /** Runs until the application of a node counts as failing. */
  void failApplication(int index, Server how) {
    cluster.say("the application of " + SimNode.nameOf(index) + " is " + how);
    applications[index] = how;
    while (Objects.requireNonNull(checksOf(index).health()).weight() < ServiceHealth.FULL_WEIGHT) {
      cluster.runMillis(1);
    }
  }

  /** Returns the owner of each IP that has one. */
  Map<ServiceIp, String> owners() {
    Map<ServiceIp, String> owners = new TreeMap<>();
    for (ServiceIp ip : cluster.ips) {
      for (SimNode node : cluster.nodes) {
        if (node.answers(ip, cluster.nowNanos()) && owners.put(ip, node.name) != null) {
          throw new AssertionError(node.name + " is a second owner of " + ip);
        }
      }
    }
    return owners;
  }

  /** Returns the index of the first IP's owner. */
  int owner() {
    String name = owners().get(cluster.ips.getFirst());
    return cluster.nodes.stream().filter(it -> it.name.equals(name)).toList().getFirst().index;
  }

  private void afterStep(SimNode node, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.RunChecks request) {
        reruns.add(node.name + " " + request.service());
        Objects.requireNonNull(checks.get(node)).rerun(request);
      } else if (effect instanceof Effect.Restart(var state)) {
        cluster.stored.put(node.index, state);
      }
    }
  }

  private void checkMoment() {
    for (var pin : pinned.entrySet()) {
      for (SimNode node : cluster.nodes) {
        boolean owner = node.name.equals(pin.getValue());
        boolean answers = node.alive && node.published().contains(pin.getKey());
        if (owner ? uninterrupted && !answers : answers) {
          throw new AssertionError(node.name + (owner ? " released " : " took ") + pin.getKey());
        }
      }
    }
  }
}
