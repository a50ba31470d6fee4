package dev.starling.sim;

import dev.starling.election.ServiceIp;
import dev.starling.histories.script.FaultKind;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Line;
import dev.starling.histories.script.Line.Limit;
import dev.starling.histories.script.Line.Mark;
import dev.starling.histories.script.Pace;
import dev.starling.histories.script.Script;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Setup.Option;
import dev.starling.histories.script.SimulatedKind;
import dev.starling.histories.script.Simulation;
import dev.starling.histories.script.Simulation.Feature;
import dev.starling.histories.script.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Draws the lines of one random history. Sick hosts, drains and files that differ outlast their
 * operation, so each later one meets them.
 */
final class MixedHistory {
  private static final int OPERATIONS = 8;
  private static final int DISTURBANCES = 2;

  /** Longer than the stall grace and a failover. */
  private static final long OUTAGE_MILLIS = 5_900;

  final MixedPlayer player;

  private final SplittableRandom random;
  private final MixedSettings settings;
  private final List<MixedHost> hosts;

  MixedHistory(long seed, MixedExcuses excuses) {
    random = new SplittableRandom(seed).split();
    player = new MixedPlayer(drawSettings(seed), MixedSettings.BOTH, seed, excuses);
    settings = player.settings;
    hosts = player.hosts;
  }

  private Script drawSettings(long seed) {
    int size = any(List.of(2, 2, 3, 3, 4));
    List<String> names = new ArrayList<>(Setup.of(size).hosts());
    Collections.shuffle(names, random);
    Set<Option> options = EnumSet.of(Option.SHARED_CHECK);
    Set<Feature> features = EnumSet.of(Feature.ONE_SERVICE);
    boolean unique = size > 2 && draw(options, Option.DB_UNIQUE, 0.25);
    boolean onCard = !unique && draw(features, Feature.LINK_ADDRESS, 0.33);
    if (draw(features, Feature.CONNECTIONS, 0.5)) {
      draw(options, Option.WEB_DRAINS, unique || onCard ? 0 : 0.88);
      draw(options, Option.WEB_BALANCED, 0.4);
    }
    if (draw(features, Feature.BGP, 0.5)) {
      draw(features, Feature.NO_GRACEFUL_RESTART, 0.25);
    }
    draw(features, Feature.FAILING_MINOR_CHECK, 0.25);
    draw(options, Option.DB_EXCLUDES, 0.25);
    draw(options, Option.EVEN_SPREAD, 0.17);
    draw(options, Option.NO_DAMPING, 0.4);
    if (seed % 2 == 0 && !options.contains(Option.EVEN_SPREAD)) {
      features.add(Feature.PROVIDER);
    }
    if (Math.floorMod(seed, 5) < 3) {
      features.add(Feature.PROMOTES);
    }
    List<String> prefer = names.subList(0, random.nextInt(size + 1));
    String failback = any(List.of("0s", "2s", Setup.NEVER, Setup.NEVER));
    return new Script(
        new Setup(size, options, prefer, failback, "0s"),
        Pace.EXACT,
        new Simulation(features, OptionalLong.empty()),
        List.of(),
        List.of());
  }

  private <T> boolean draw(Set<T> chosen, T item, double share) {
    return random.nextDouble() < share && chosen.add(item);
  }

  /** Runs a history of all operations. */
  void run() {
    player.run(this::mix);
  }

  /** Runs a history of overlapping faults alone. */
  void runDisturbances() {
    player.run(() -> IntStream.range(0, DISTURBANCES).forEach(_ -> disturb()));
  }

  /** Runs a history of overlapping faults while one host is slow. */
  void runOnABusyHost() {
    player.run(
        () -> {
          begin(SimulatedKind.SLOW, any(hosts), random.nextLong(4_000, 20_000));
          pass(random.nextLong(500));
          disturb();
        });
  }

  private void mix() {
    player.play(Mark.STRICT);
    for (int i = 0; i < OPERATIONS; i++) {
      operate();
      player.play(Mark.REST);
    }
    player.play(Mark.OVERLAPPING);
    disturb();
    if (settings.drains()) {
      player.play(Mark.STRICT);
      player.play(Mark.DISCONNECT);
    }
  }

  private void operate() {
    MixedHost primary = player.judge.primary();
    if (settings.connections()) {
      player.play(Mark.CONNECT);
    }
    MixedHost host = primary != null && random.nextInt(3) == 0 ? primary : any(hosts);
    switch (random.nextInt(20)) {
      case 0, 1, 2 -> toggle(SimulatedKind.APPS, host);
      case 3 -> toggle(Kind.DRAIN, host);
      case 4, 5, 6 -> edit(host);
      case 7, 8 -> restart(host);
      case 9, 10 -> restartTogether(host);
      case 11 -> stall(host);
      case 12 -> partition(host);
      case 13 -> failOwnerCheck(primary == null ? host : primary);
      case 14 -> loseRoute(host);
      case 15 -> failSharedServer();
      case 16 -> closePorts(host);
      default -> outage(host);
    }
  }

  /** A server that all hosts check fails and returns. That is no cause for a move. */
  private void failSharedServer() {
    player.play(new Line.Fault(Kind.SHARED, Step.ALL, random.nextLong(200, 3_000)));
  }

  /**
   * The host loses its share and its route. The database has commands, and so stays where it is.
   */
  private void closePorts(MixedHost host) {
    if ((!settings.balanced() && !settings.routed())
        || hosts.stream().anyMatch(each -> each.sick || each.drained)) {
      failSharedServer();
      return;
    }
    toggle(SimulatedKind.CLOSED_PORTS, host);
    // A host is probed at one port every 20 s.
    pass(6_000 + 20_000 * (settings.balanced() && settings.routed() ? 2 : 1));
    player.play(Mark.REST);
    toggle(SimulatedKind.CLOSED_PORTS, host);
  }

  private void toggle(FaultKind kind, MixedHost host) {
    if (player.faults.any(fault -> fault.kind == kind && fault.strikes(host))) {
      player.play(new Line.End(kind, host.name));
    } else {
      begin(kind, host, Line.Fault.OPEN);
    }
  }

  /** Adds, removes or reorders IPs in one file. All files keep an IP in common. */
  private void edit(MixedHost host) {
    List<ServiceIp> all = player.cluster.ips;
    List<ServiceIp> ips = new ArrayList<>(any(hosts).ips);
    if (ips.equals(host.ips)) {
      ServiceIp ip = any(all);
      if (!ips.remove(ip)) {
        ips.add(random.nextInt(ips.size() + 1), ip);
      }
    }
    if (ips.stream().anyMatch(ip -> hosts.stream().allMatch(each -> each.ips.contains(ip)))) {
      player.play(new Line.Ips(host.name, ips.stream().map(ip -> all.indexOf(ip) + 1).toList()));
    }
  }

  private void restart(MixedHost host) {
    long millis = random.nextLong(400, 2_000);
    Kind kind = random.nextInt(3) == 0 ? Kind.CRASH : Kind.RESTART;
    begin(kind, host, millis + random.nextLong(2_000));
    pass(millis);
    switch (random.nextInt(4)) {
      case 0 -> edit(any(hosts));
      case 1 -> toggle(SimulatedKind.APPS, any(hosts));
      default -> {}
    }
  }

  /** As a tool does that works on many hosts at once: each restarts at its own pace. */
  private void restartTogether(MixedHost first) {
    record Stop(MixedHost host, long millis) {}
    if (settings.unique()) {
      player.play(Limit.NO_QUORUM);
    }
    List<Stop> stops = new ArrayList<>();
    for (MixedHost host : hosts) {
      if (host == first || random.nextInt(5) > 0) {
        stops.add(new Stop(host, random.nextLong(random.nextBoolean() ? 20 : 1_500)));
      }
    }
    stops.sort(Comparator.comparingLong(Stop::millis));
    long passed = 0;
    for (Stop stop : stops) {
      pass(stop.millis - passed);
      passed = stop.millis;
      begin(Kind.RESTART, stop.host, random.nextLong(1_300, 4_000));
    }
    pass(5_500 - passed);
  }

  private void failOwnerCheck(MixedHost host) {
    if (hosts.stream().noneMatch(each -> each.sick || each.drained)) {
      begin(SimulatedKind.OWNER_CHECK, host, 2_500);
      pass(2_500);
      player.play(Mark.CHECK);
    }
  }

  private void loseRoute(MixedHost host) {
    // On the link of the heartbeats this is a partition, whose sides cannot compare their files.
    if (hosts.stream().allMatch(each -> each.ips.equals(host.ips) && !each.sick && !each.drained)) {
      toggle(SimulatedKind.ROUTE, host);
      pass(settings.takeoverMillis());
      if (host.isDraining()) {
        // The drain ends after the stall grace, and the route lingers for 1.5 s more.
        pass(1_000);
      }
      player.play(Mark.REST);
      toggle(SimulatedKind.ROUTE, host);
      pass(3_000);
    }
  }

  private void stall(MixedHost host) {
    long millis = random.nextLong(100, MixedSettings.STALL_MILLIS - 300);
    begin(Kind.STALL, host, millis);
    if (random.nextBoolean()) {
      pass(millis / 2);
      edit(any(hosts));
    }
  }

  /** The host's kernel still answers, so it looks stalled first. */
  private void partition(MixedHost host) {
    long millis = random.nextLong(200, 7_000);
    begin(SimulatedKind.PARTITION, host, millis);
    pass(millis + 1_000);
  }

  private void disturb() {
    MixedHost primary = player.judge.primary();
    if (primary != null) {
      if (settings.connections()) {
        player.play(Mark.CONNECT);
      }
      new MixedDisturbance(player, primary, random).run();
      player.play(Mark.REST);
    }
  }

  /** Takes a host out for longer than any grace, and brings it back. */
  private void outage(MixedHost host) {
    Kind kind = any(List.of(Kind.POWER, Kind.PORT, Kind.STOP, Kind.STALL, Kind.RESTART));
    long millis =
        OUTAGE_MILLIS
            + settings.takeoverMillis()
            + (kind == Kind.RESTART ? MixedSettings.GRACE_MILLIS : 0);
    MixedHost other = any(hosts);
    // A third speaker must be left that knows of the restart, and a quorum for a unique IP.
    boolean meetsRestart =
        kind != Kind.PORT
            && kind != Kind.STALL
            && other != host
            && hosts.size() > 2
            && !settings.unique()
            && random.nextBoolean();
    // A stalled speaker resumes by itself, which must not precede the check.
    begin(kind, host, kind == Kind.STALL ? millis + 100 : millis);
    if (meetsRestart) {
      begin(SimulatedKind.LATE_START, host, millis + 500);
    }
    pass(millis);
    player.play(Mark.CHECK);
    if (meetsRestart) {
      begin(Kind.RESTART, other, random.nextLong(500, 4_500));
    }
  }

  private void begin(FaultKind kind, MixedHost host, long millis) {
    player.play(new Line.Fault(kind, host.name, millis));
  }

  private void pass(long millis) {
    player.play(new Line.Wait(millis));
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }
}
