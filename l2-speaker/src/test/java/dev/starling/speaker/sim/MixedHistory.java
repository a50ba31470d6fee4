package dev.starling.speaker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * One random history of operations and failures. Sick hosts, drains and files that differ outlast
 * their operation, so each later one meets them.
 */
final class MixedHistory {
  private static final int OPERATIONS = 8;
  private static final int DISTURBANCES = 2;
  private static final long MS = 1_000_000;

  private final SplittableRandom random;
  private final MixedSettings settings;
  private final Cluster cluster;
  private final List<MixedHost> hosts = new ArrayList<>();
  private final MixedInvariants invariants;
  private final MixedClients clients;
  private String operation = "start";
  private long ticks;

  private MixedHistory(long seed) {
    random = new SplittableRandom(seed);
    settings = MixedSettings.draw(random, seed);
    cluster = new Cluster(settings.size(), random.nextLong(), this::checkEvent);
    cluster.delayMaxNanos = random.nextLong(MS / 2, 4 * MS);
    cluster.graceNanos = MixedSettings.GRACE_MILLIS * MS;
    cluster.stallNanos = MixedSettings.STALL_MILLIS * MS;
    cluster.timeline.eventsMax = 2_000_000;
    cluster.addresses.strict = true;
    cluster.configuration.file = node -> hosts.get(node.index).plan();
    cluster.afterStep = (node, effects) -> hosts.get(node.index).afterStep(effects);
    for (int i = 0; i < settings.size(); i++) {
      hosts.add(new MixedHost(i, cluster, settings, random.split()));
    }
    invariants = new MixedInvariants(cluster, settings, hosts);
    clients = new MixedClients(cluster, settings, hosts);
  }

  private void checkEvent() {
    invariants.checkUnique();
  }

  /** Runs a history of all operations. */
  static void run(long seed) {
    run(seed, MixedHistory::mix);
  }

  /** Runs a history of overlapping faults alone. */
  static void runDisturbances(long seed) {
    run(seed, history -> IntStream.range(0, DISTURBANCES).forEach(_ -> history.disturb()));
  }

  private void mix() {
    for (int i = 0; i < OPERATIONS; i++) {
      operate();
      rest();
      invariants.checkSpread();
      clients.checkAtRest();
    }
    begin("shared check", hosts.getFirst(), _ -> failSharedServer());
    rest();
    disturb();
    if (settings.drains()) {
      clients.close();
      pass(7_000);
      clients.checkReleased();
    }
  }

  /** Runs a history, and adds its story to a failure. */
  private static void run(long seed, Consumer<MixedHistory> operations) {
    var history = new MixedHistory(seed);
    try {
      history.hosts.forEach(MixedHost::start);
      history.rest();
      operations.accept(history);
    } catch (AssertionError e) {
      throw new AssertionError(
          "%s: %s\n%s\n%s"
              .formatted(
                  history.operation, e.getMessage(), history.settings, history.cluster.story()),
          e);
    }
  }

  private void operate() {
    MixedHost primary = invariants.primary;
    clients.connect(primary);
    MixedHost host = primary != null && random.nextInt(3) == 0 ? primary : any(hosts);
    switch (random.nextInt(18)) {
      case 0, 1, 2 -> begin("health", host, this::toggleHealth);
      case 3 -> begin("drain", host, this::toggleDrain);
      case 4, 5, 6 -> begin("edit", host, this::edit);
      case 7, 8 -> begin("restart", host, this::restart);
      case 9, 10 -> begin("restart together", host, this::restartTogether);
      case 11 -> begin("stall", host, this::stall);
      case 12 -> begin("partition", host, this::partition);
      case 13 -> begin("application dies", primary == null ? host : primary, this::crash);
      case 14 -> begin("lost route", host, this::loseRoute);
      default -> begin("outage", host, this::outage);
    }
  }

  private void begin(String name, MixedHost host, Consumer<MixedHost> action) {
    operation = name;
    cluster.say("== " + name + " " + host);
    action.accept(host);
  }

  private void toggleHealth(MixedHost host) {
    changes(host, host.sick);
    host.setSick(!host.sick);
  }

  /** A server that all hosts check fails and returns. That is no cause for a move. */
  private void failSharedServer() {
    hosts.forEach(host -> host.setSharedServerDown(true));
    pass(random.nextLong(200, 3_000));
    hosts.forEach(host -> host.setSharedServerDown(false));
  }

  private void toggleDrain(MixedHost host) {
    changes(host, host.drained);
    host.drained = !host.drained;
    host.save();
  }

  /** Adds, removes or reorders IPs in one file. All files keep an IP in common. */
  private void edit(MixedHost host) {
    List<ServiceIp> ips = new ArrayList<>(any(hosts).ips);
    if (ips.equals(host.ips)) {
      ServiceIp ip = any(cluster.ips);
      if (!ips.remove(ip)) {
        ips.add(random.nextInt(ips.size() + 1), ip);
      }
    }
    if (ips.stream().anyMatch(ip -> hosts.stream().allMatch(each -> each.ips.contains(ip)))) {
      if (settings.even() && settings.failsBack()) {
        // A rebalancing waits for files that agree.
        invariants.primary = null;
      }
      host.ips = ips;
      host.save();
    }
  }

  private void restart(MixedHost host) {
    if (random.nextInt(3) == 0) {
      cluster.kill(host.index);
    } else {
      host.restart();
    }
    pass(random.nextLong(400, 2_000));
    MixedHost other = any(hosts);
    switch (random.nextInt(4)) {
      case 0 -> edit(other);
      case 1 -> toggleHealth(other);
      default -> {}
    }
    pass(random.nextLong(2_000));
    startAgain(host);
  }

  /** As a tool does that works on many hosts at once: each restarts at its own pace. */
  private void restartTogether(MixedHost first) {
    if (settings.unique()) {
      // A unique IP ends with the quorum.
      invariants.primary = null;
    }
    for (MixedHost host : hosts) {
      if (host == first || random.nextInt(5) > 0) {
        long stopNanos = random.nextLong(random.nextBoolean() ? 20 : 1_500) * MS;
        cluster.timeline.in(stopNanos, host::restart);
        cluster.timeline.in(stopNanos + random.nextLong(1_300, 4_000) * MS, host::start);
      }
    }
    pass(5_500);
  }

  private void crash(MixedHost host) {
    if (hosts.stream().anyMatch(each -> each.sick || each.drained)) {
      return;
    }
    changes(host, false);
    clients.excuseDatabase(host);
    host.crashed = true;
    pass(2_500);
    invariants.checkAtRest();
    assertThat(invariants.primary).isNotNull().isNotEqualTo(host);
    changes(host, true);
    host.crashed = false;
    while (host.isBackingOff()) {
      pass(100);
    }
  }

  private void loseRoute(MixedHost host) {
    // On the link of the heartbeats this is a partition, whose sides cannot compare their files.
    Predicate<MixedHost> differs = each -> !cluster.network.separate && !each.ips.equals(host.ips);
    if (hosts.stream().anyMatch(differs.or(each -> each.sick || each.drained))) {
      return;
    }
    changes(host, false);
    hosts.forEach(clients::excuse);
    cluster.network.route(host.index, false);
    rest();
    assertThat(invariants.primary).isNotNull().isNotEqualTo(host);
    changes(host, true);
    if (!cluster.network.separate && hosts.size() == 2) {
      // When a partition of equal sides heals, either may keep the IPs.
      invariants.primary = null;
    }
    cluster.network.route(host.index, true);
    pass(3_000);
  }

  private void stall(MixedHost host) {
    long millis = random.nextLong(100, MixedSettings.STALL_MILLIS - 300);
    cluster.pause(host.index, millis);
    pass(millis / 2);
    if (random.nextBoolean()) {
      edit(any(hosts));
    }
    pass(millis / 2);
  }

  /**
   * The host loses its peers, but not the clients. Its kernel answers, so it looks stalled first.
   */
  private void partition(MixedHost host) {
    invariants.primary = null;
    hosts.forEach(clients::excuse);
    cluster.faults.part(host.index, 1);
    pass(random.nextLong(200, 7_000));
    cluster.faults.heal();
    pass(1_000);
  }

  /** A fit primary stays. Without a quorum or a witness it may pause, but no host replaces it. */
  private void disturb() {
    MixedHost primary = invariants.primary;
    if (primary == null
        || primary.sick
        // A standby that returns may rebalance the IPs.
        || (settings.even() && settings.failsBack())
        || !hosts.stream().allMatch(it -> it.ips.equals(primary.ips))) {
      return;
    }
    hosts.forEach(clients::excuse);
    invariants.primary = null;
    invariants.keep(primary);
    begin(
        "disturb",
        primary,
        _ -> new MixedDisturbance(cluster, hosts, primary, random, this::passDisturbed).run());
    passDisturbed(3_000);
    invariants.keep(null);
    invariants.primary = primary;
    rest();
  }

  private void passDisturbed(long millis) {
    for (long left = millis; left > 0; left -= 20) {
      cluster.runMillis(20);
      invariants.checkKept();
    }
  }

  /** Takes a host out for longer than any grace, and brings it back. */
  private void outage(MixedHost host) {
    if (hosts.size() == 2 && invariants.primary == null) {
      // A lone host without the IP cannot rule out another primary, and so ends its drain.
      hosts.forEach(clients::excuseDatabase);
    }
    changes(host, false);
    int kind = random.nextInt(5);
    if (kind == 2) {
      clients.excuseDatabase(host);
    } else {
      clients.excuse(host);
    }
    switch (kind) {
      case 0 -> begin("power cut", host, MixedHost::cutPower);
      case 1 -> begin("cable cut", host, _ -> cluster.faults.cut(host.index));
      case 2 -> begin("stop", host, _ -> cluster.terminate(host.index));
      case 3 -> begin("freeze", host, _ -> cluster.pause(host.index, 6_000));
      default -> {
        begin("late restart", host, MixedHost::restart);
        pass(MixedSettings.GRACE_MILLIS);
      }
    }
    pass(5_900);
    invariants.checkAtRest();
    changes(host, true);
    cluster.say("return");
    cluster.faults.heal();
    if (host.node().alive) {
      return;
    }
    MixedHost other = any(hosts);
    // A third speaker must be left that knows of the restart, and a quorum for a unique IP.
    if (other != host && hosts.size() > 2 && !settings.unique() && random.nextBoolean()) {
      begin("start during a restart", other, MixedHost::restart);
      pass(500);
      host.start();
      pass(random.nextLong(4_000));
      startAgain(other);
    } else {
      host.start();
    }
  }

  private void startAgain(MixedHost host) {
    while (host.node().alive) {
      pass(100);
    }
    host.start();
  }

  /** The only causes of a move: the primary gets worse, or a better host becomes available. */
  private void changes(MixedHost host, boolean forTheBetter) {
    MixedHost primary = invariants.primary;
    if (primary != null
        && (forTheBetter
            ? host != primary && (settings.failsBack() || primary.sick)
            : host == primary)) {
      invariants.primary = null;
    }
  }

  private void rest() {
    while (!hosts.stream().allMatch(MixedHost::isChecking)) {
      pass(100);
    }
    // A damped failback belongs to the operation that has caused it.
    for (long left = settings.even() ? 10_000 : 4_500; left > 0; left -= 100) {
      pass(100);
      left += hosts.stream().anyMatch(MixedHost::awaitsFailback) ? 100 : 0;
    }
    invariants.checkAtRest();
  }

  private void pass(long millis) {
    for (long left = millis; left > 0; left -= 20) {
      cluster.runMillis(20);
      invariants.check();
      clients.check();
      if (++ticks % 20 == 0) {
        invariants.checkVerdicts();
      }
    }
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }
}
