package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.ownership.damping.FailbackDelay;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A simulated cluster with {@code failbackDamping}, in which one owner fails repeatedly. */
final class DampedCluster {
  /** What selects the owners. */
  enum Order {
    HASH,
    PREFER,
    SPREAD
  }

  /** How the victim fails. */
  enum Fault {
    CARRIER,
    SILENCE,
    SERVICE_LINK,
    FREEZE,
    CRASH,
    POWER_CUT,
    CHECK
  }

  static final List<String> SERVICES = List.of("web", "lock");

  final SplittableRandom random;
  final Cluster cluster;
  final int size;
  private final boolean together;
  Order order;
  boolean checked;
  int victim;

  private DampedCluster(long seed) {
    random = new SplittableRandom(seed);
    size = random.nextInt(2, 5);
    cluster = new Cluster(size, random.nextLong(), this::checkMoment);
    cluster.configuration.unique = size > 2 && random.nextBoolean();
    cluster.configuration.placement = _ -> rules();
    cluster.configuration.spreadsEvenly = _ -> spreadsEvenly();
    order = List.of(Order.values()).get(random.nextInt(Order.values().length));
    together = random.nextBoolean();
  }

  /** Runs a history, and adds its story to a failure. */
  static void run(long seed, Consumer<DampedCluster> history) {
    var run = new DampedCluster(seed);
    try {
      history.accept(run);
    } catch (AssertionError e) {
      String settings = run.size + " nodes, " + run.order + ", victim " + run.name();
      throw new AssertionError(settings + ": " + e.getMessage() + "\n" + run.cluster.story(), e);
    }
  }

  private boolean spreadsEvenly() {
    return order == Order.SPREAD;
  }

  private PlacementRules rules() {
    var preference =
        order == Order.PREFER ? new Preference(List.of("n1"), Duration.ZERO) : Preference.NONE;
    ServiceHealth untested = checked ? ServiceHealth.DEMOTED : ServiceHealth.HEALTHY;
    // With two units to spread, a node that returns need not get one.
    boolean grouped = together && cluster.fromFiles && order != Order.SPREAD;
    SortedMap<String, ServiceRule> rules = new TreeMap<>();
    rules.put(
        "web", new ServiceRule(preference, grouped ? cluster.ips.getFirst() : null, untested));
    rules.put("lock", new ServiceRule(preference, null, untested));
    rules.values().removeIf(ServiceRule.NONE::equals);
    return new PlacementRules(Preference.NONE, rules);
  }

  /** Draws the graces, as far as they let this fault move the IPs in time. */
  void drawGraces(Fault fault) {
    cluster.graceNanos = fault != Fault.CRASH && random.nextBoolean() ? 30_000_000_000L : 0;
    cluster.stallNanos = random.nextBoolean() ? 1_000_000_000L : 0;
  }

  /** Starts all speakers, in a network that suits the fault, and picks an owner as the victim. */
  void startAll(Fault fault) {
    checked = fault == Fault.CHECK;
    cluster.fromFiles |= checked;
    cluster.network.separate = fault == Fault.SERVICE_LINK;
    IntStream.range(0, size).forEach(this::start);
    cluster.runMillis(order == Order.SPREAD ? 9_000 : 4_000);
    ServiceIp first = cluster.ips.getFirst();
    victim = cluster.nodes.stream().filter(it -> answers(it, first)).toList().getFirst().index;
  }

  void start(int index) {
    cluster.start(index);
    configure(index, true);
    setHealth(index, ServiceHealth.HEALTHY);
  }

  void configure(int index, boolean damping) {
    cluster.step(cluster.nodes.get(index), new Event.DampingConfigured(damping));
  }

  void setHealth(int index, ServiceHealth health) {
    SimNode node = cluster.nodes.get(index);
    cluster.say(node.name + " is " + health);
    SERVICES.forEach(
        service ->
            cluster.step(
                node, new Event.HealthChanged(service, health, ServiceHealth.FULL_WEIGHT, 0, 0)));
  }

  /** Lets the victim fail until its peers have its IPs, and repairs it. */
  void flap(Fault fault) {
    long millis = random.nextLong(2_000, 4_000);
    cluster.say(fault + " of " + name());
    switch (fault) {
      case CARRIER, SILENCE -> cluster.faults.cut(victim);
      case FREEZE -> cluster.pause(victim, millis + 1);
      case CRASH -> cluster.kill(victim);
      case POWER_CUT -> {
        cluster.faults.cut(victim);
        cluster.kill(victim);
      }
      case CHECK ->
          setHealth(victim, random.nextBoolean() ? ServiceHealth.DEMOTED : ServiceHealth.EXCLUDED);
      case SERVICE_LINK -> {}
    }
    boolean link = fault == Fault.CARRIER || fault == Fault.SERVICE_LINK;
    if (link) {
      cluster.link(node(), false);
    }
    cluster.runMillis(millis);
    assertThat(serves()).as("the victim serves while it fails").isFalse();
    assertAllServed();
    cluster.say("repair");
    cluster.faults.heal();
    if (link) {
      cluster.link(node(), true);
    } else if (fault == Fault.CRASH || fault == Fault.POWER_CUT) {
      start(victim);
    } else if (fault == Fault.CHECK) {
      setHealth(victim, ServiceHealth.HEALTHY);
    }
  }

  /** Asserts that the victim answers for nothing during the delay, and for an IP soon after it. */
  void assertReturnsAfter(long delayMillis) {
    // A merge takes up to 3.5 s, and the even spread then waits for 3 s and two reviews.
    long limit = delayMillis + (order == Order.SPREAD ? 9_000 : 4_000);
    assertThat(millisUntilServing(limit)).as("the return").isBetween(delayMillis, limit - 1);
    cluster.runMillis(order == Order.SPREAD ? 7_000 : 3_000);
    assertThat(serves()).as("the victim keeps an IP").isTrue();
    assertAllServed();
    assertThat(delays()).isEmpty();
  }

  long millisUntilServing(long limit) {
    long millis = 0;
    for (; millis < limit && !serves(); millis++) {
      cluster.runMillis(1);
    }
    return millis;
  }

  void assertAllServed() {
    for (ServiceIp ip : cluster.ips) {
      assertThat(answering(ip)).as("the nodes that answer for " + ip).hasSize(1);
    }
  }

  /** Returns the delays that any running speaker shows. */
  List<FailbackDelay> delays() {
    return cluster.nodes.stream()
        .filter(node -> node.alive)
        .flatMap(node -> node.speaker.diagnosis().failbackDelays().stream())
        .toList();
  }

  List<String> answering(ServiceIp ip) {
    return cluster.nodes.stream().filter(it -> answers(it, ip)).map(it -> it.name).toList();
  }

  boolean serves() {
    return cluster.ips.stream().anyMatch(ip -> answers(node(), ip));
  }

  private boolean answers(SimNode node, ServiceIp ip) {
    return node.answers(ip, cluster.nowNanos());
  }

  SimNode node() {
    return cluster.nodes.get(victim);
  }

  String name() {
    return SimNode.nameOf(victim);
  }

  private void checkMoment() {
    for (Answering.Entry entry : cluster.answering.now()) {
      if (entry.nodes().size() > 1
          && entry.ip().equals(cluster.uniqueIp)
          && cluster.configuration.unique
          && cluster.nodes.stream().noneMatch(node -> node.draining)) {
        throw new AssertionError(answering(cluster.uniqueIp) + " answer for the unique IP");
      }
    }
  }
}
