package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.Owners;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.connections.balance.buckets.BalanceStatus;
import dev.starling.core.connections.balance.buckets.BalancedIps;
import dev.starling.core.health.CheckResult;
import dev.starling.core.health.CommandScheduler;
import dev.starling.core.health.ElectionState;
import dev.starling.core.health.ExpectedRole;
import dev.starling.core.health.OwnerCheck;
import dev.starling.core.health.Penalty;
import dev.starling.core.health.Thresholds;
import dev.starling.core.health.serviceprobe.Observation;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.health.Hooks;
import dev.starling.settings.config.provider.ProviderSettings;
import dev.starling.settings.plan.FilePlan;
import dev.starling.speaker.apps.hooks.HookRunner;
import dev.starling.speaker.report.overview.Verdicts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/** One host: its file, its applications, and the threads around the loop of its speaker. */
final class MixedHost {
  private static final int BROADCASTS_MAX = 50;
  private static final long MS = 1_000_000;
  private static final Penalty MINOR = Penalty.of(ServiceHealth.DEMOTED, 15);

  /** How long a check may take to follow a change. */
  private static final long LAG_NANOS = 4_000_000_000L;

  private static final long RUN_NANOS = 1_000_000;

  final int index;
  final String name;
  final MixedPrimaryEdges edges;

  /** The IPs of the database in this host's file. */
  List<ServiceIp> ips;

  String routeCommand = "route";
  boolean hasExtraIp;

  boolean hasDatabase = true;
  boolean checksQuickly;

  /** The peers that this host's file leaves out. */
  Set<String> unlisted = Set.of();

  /** Whether a database that promotes has a standby check, and whether that passes. */
  boolean checksStandby = true;

  boolean follows = true;

  /** More settings for the database, each before a comma. */
  String databaseSettings = "";

  /** More settings for the service of that IP, each after a comma. */
  String extraSettings = "";

  boolean drained;
  boolean sick;

  /** Whether the last command that started was {@code onClaim}. */
  boolean promoted;

  int promotions;

  /** Whether the application accepts writes: from the start of a claim to a release's success. */
  boolean writable;

  /** How long {@code onRelease} takes; 0 for a random short time. */
  long releaseMillis;

  boolean releaseFails;
  boolean claimFails;

  /** These run just before each {@code onClaim} and {@code onRelease}. */
  Runnable beforePromotion = () -> {};

  Runnable beforeDemotion = () -> {};

  /** Whether the database has left, and {@code onRelease} has waited for a drain since. */
  boolean retiring;

  /** Whether the application that {@code onClaim} starts has died. */
  boolean crashed;

  /** By service, the results that a test has given in place of those that follow the faults. */
  private final Map<String, Event.HealthChanged> givenResults = new HashMap<>();

  private final Deque<Long> broadcastNanos = new ArrayDeque<>();

  /** The kernel route of the database; it outlives its speaker until it expires. */
  final MixedRoute route;

  private final Cluster cluster;
  private final MixedSettings settings;
  private final SplittableRandom random;
  private final MixedStates states;
  private SpeakerSettings file;
  private final List<CommandScheduler.Start<Hooks>> started = new ArrayList<>();
  private boolean restarting;
  private CommandScheduler<Hooks> commands;
  private ElectionState election = ElectionState.NONE;
  private boolean tested;
  private boolean hasRunCommand;
  private boolean sharedServerIsDown;
  boolean sharedCheckFails;
  private OwnerCheck ownerCheck = newOwnerCheck();

  MixedHost(
      int index,
      Cluster cluster,
      MixedSettings settings,
      List<MixedHost> hosts,
      SplittableRandom random) {
    this.index = index;
    this.cluster = cluster;
    this.settings = settings;
    this.random = random;
    name = SimNode.nameOf(index);
    route = new MixedRoute(cluster, name);
    ips = cluster.ips.subList(0, 2);
    file = settings.file(this, cluster.network);
    edges = new MixedPrimaryEdges(index, cluster, hosts);
    states = new MixedStates(this, cluster);
    commands = newScheduler();
  }

  private CommandScheduler<Hooks> newScheduler() {
    return new CommandScheduler<>(name, _ -> !sick, _ -> tested, states::get);
  }

  void checkReportedStates() {
    states.checkAtRest(file.services());
  }

  SimNode node() {
    return cluster.nodes.get(index);
  }

  boolean isAwake() {
    return node().isAwake(cluster.nowNanos());
  }

  boolean isConnected() {
    return cluster.faults.hearsClient(index);
  }

  /** Whether the speaker runs, and knows the health of its host. */
  boolean isChecking() {
    return isAwake() && tested;
  }

  /** Whether only an earlier speaker has promoted the application. */
  boolean hasInheritedPromotion() {
    return isAwake() && promoted && !hasRunCommand;
  }

  /**
   * Whether the host is the primary and answers, while no speaker runs there or has settled yet.
   */
  boolean servesUnattended() {
    return writable && isConnected() && !isChecking();
  }

  boolean isInService() {
    return isChecking() && isConnected() && !drained && !node().draining;
  }

  boolean hasClosedPorts() {
    return cluster.probes.answers.getOrDefault(index, 1.0) == 0;
  }

  /** Whether a drain runs. {@link #isDraining} includes one that a start may yet inherit. */
  boolean hasDrain() {
    Set<ServiceIp> drains = node().speaker.diagnosis().connections().draining().keySet();
    return settings.drains() && ips.stream().anyMatch(drains::contains);
  }

  boolean isDraining() {
    return settings.drains() && ips.stream().anyMatch(node().speaker.draining()::contains);
  }

  SpeakerSettings file() {
    return file;
  }

  Event plan() {
    return FilePlan.of(file, Peering.NONE);
  }

  /** Starts a speaker. Half of the first checks take seconds. */
  void start() {
    tested = false;
    hasRunCommand = false;
    started.clear();
    sharedCheckFails = sharedServerIsDown;
    restarting = false;
    route.kept = false;
    ownerCheck = newOwnerCheck();
    election = ElectionState.NONE;
    commands = newScheduler();
    configureCommands();
    cluster.start(index);
    SimNode node = node();
    cluster.step(node, ProviderSettings.routeCommands(file));
    cluster.step(node, new Event.DampingConfigured(file.failbackDamping()));
    if (settings.connections()) {
      // The first survey of the kernel may end after the join.
      later(node, (index + promotions) % 3 * 400L * MS + 1, () -> cluster.connections.start(node));
    }
    later(
        node,
        random.nextLong(random.nextBoolean() ? 50 : 6_500) * MS,
        () -> {
          tested = true;
          setSick(sick);
        });
    tick(node);
  }

  void beforePlan() {
    edges.start(node(), file);
  }

  void restart() {
    SimNode node = node();
    cluster.say("restart " + name);
    restarting = true;
    cluster.whenAwake(node, () -> cluster.step(node, new Event.RestartRequested()));
  }

  void cutPower() {
    cluster.faults.cut(index);
    cluster.kill(index);
    cluster.addresses.clear(index);
    route.expire();
    promoted = false;
    writable = false;
    states.cutPower();
    edges.cutPower();
  }

  void setSick(boolean next) {
    sick = next;
    cluster.probes.listening.compute(
        index, (_, _) -> sick ? Observation.Listening.NOT_AT_ALL : null);
    cluster.say(name + (sick ? " is sick" : " is healthy"));
    cluster.whenAwake(node(), this::postHealth);
  }

  /** Fixes the result of a service's checks, also for later speakers. */
  void giveResult(Event.HealthChanged result) {
    givenResults.put(result.service(), result);
    cluster.whenAwake(node(), this::postHealth);
  }

  /** The server that all hosts check fails or returns. The next regular run notices that. */
  void setSharedServerDown(boolean down) {
    sharedServerIsDown = down;
    later(node(), random.nextLong(1_500) * MS, this::runRegularSharedCheck);
  }

  /** The runs of a host that is cut off time out, so it notices a change after its return. */
  private void runRegularSharedCheck() {
    if (isConnected()) {
      runSharedCheck();
    } else {
      later(node(), 2_000 * MS, this::runRegularSharedCheck);
    }
  }

  private void runSharedCheck() {
    if (sharedCheckFails != sharedServerIsDown) {
      sharedCheckFails = sharedServerIsDown;
      cluster.say(name + " sees the shared server " + (sharedCheckFails ? "fail" : "return"));
      postHealth();
    }
  }

  private void postHealth() {
    if (!tested) {
      return;
    }
    cluster.step(
        node(), new Event.PrimaryReported(new PrimaryReport.StandbyChecked("db", follows)));
    file.services().stream()
        .filter(options -> !options.checks().isEmpty())
        .sorted(Comparator.comparing(ServiceSettings::name))
        .forEach(
            options -> {
              String service = options.name();
              Penalty sum = settings.minorCheckFails() ? MINOR : Penalty.NONE;
              sum = sick ? sum.plus(options.checks().getFirst().penalty()) : sum;
              sum = service.equals("db") && sharedCheckFails ? sum.plus(MINOR) : sum;
              if (service.equals("db") && isBackingOff()) {
                sum = sum.plus(options.checks().getLast().penalty());
              }
              var result =
                  new Event.HealthChanged(service, sum.health(), sum.weight(), -1, LAG_NANOS);
              cluster.step(node(), givenResults.getOrDefault(service, result));
            });
  }

  private void rerunChecks(Effect.RunChecks request) {
    runSharedCheck();
    cluster.step(node(), new Event.ChecksRan(request.id(), false));
  }

  /** Whether a delay of the damping or the probes runs on this host, and will end by itself. */
  boolean awaitsFailback() {
    if (isAwake()
        && !hasClosedPorts()
        && !sick
        && node().speaker.diagnosis().probes().failed() > 0) {
      return true;
    }
    if (!hasClosedPorts() && isSuspendedByAPeer()) {
      return true;
    }

    return node().isAwake(cluster.nowNanos())
        && node().speaker.diagnosis().failbackDelays().stream()
            .anyMatch(it -> it.node().equals(name) && it.leftMillis(cluster.nowNanos()) != null);
  }

  private boolean isSuspendedByAPeer() {
    return cluster.nodes.stream()
        .filter(it -> it.isAwake(cluster.nowNanos()))
        .flatMap(it -> BalancedIps.in(it.speaker.diagnosis().features()).values().stream())
        .anyMatch(it -> it.leftOut().get(name) == BalanceStatus.LeftOut.CLIENTS_FAIL);
  }

  /** Whether a delay of the damping waits for this host's recovery, and so outlasts a rest. */
  boolean isDampedUntilFit() {
    return sick
        && node().speaker.diagnosis().failbackDelays().stream()
            .anyMatch(it -> it.node().equals(name));
  }

  /** Whether the check with {@code when: owner} counts as failing. */
  boolean isBackingOff() {
    return !ownerCheck.verdict().state().isGood();
  }

  private static OwnerCheck newOwnerCheck() {
    return new OwnerCheck(Thresholds.DEFAULT, Duration.ofSeconds(2), Duration.ofSeconds(3));
  }

  private void runOwnerCheck() {
    long now = cluster.nowNanos();
    boolean before = isBackingOff();
    ExpectedRole tenure = commands.tenure("db", node().hasLease(now));
    if (ownerCheck.follow(tenure, now)) {
      ownerCheck.record(
          promoted && !crashed ? CheckResult.PASSED : CheckResult.down("refused"), tenure, now);
    }
    if (before != isBackingOff()) {
      cluster.say(name + " has the owner's check " + ownerCheck.verdict().state());
      postHealth();
    }
  }

  /** Whether both files give the database the same IPs, in any order. */
  boolean hasIpsOf(MixedHost other) {
    return ips.size() == other.ips.size() && ips.containsAll(other.ips);
  }

  void toggleExtraIp() {
    hasExtraIp = !hasExtraIp;
    save();
  }

  /** Writes the file. A speaker that runs reloads it. */
  void save() {
    cluster.say(name + " has " + ips + (drained ? ", drained" : ""));
    boolean hadDatabase = file.services().stream().anyMatch(it -> it.name().equals("db"));
    file = settings.file(this, cluster.network);
    SimNode node = node();
    cluster.whenAwake(
        node,
        () -> {
          configureCommands();
          cluster.step(node, ProviderSettings.routeCommands(file));
          cluster.step(node, plan());
          if (hadDatabase != hasDatabase) {
            postHealth();
          }
        });
  }

  private void configureCommands() {
    commands.configure(
        HookRunner.services(file), file.settle(), file.restartGrace(), cluster.nowNanos());
  }

  void afterStep(List<Effect> effects) {
    SimNode node = node();
    Owners owners = node.speaker.owners();
    boolean settled = node.speaker.knowsOwners();
    Set<ServiceIp> draining = node.speaker.draining();
    retiring =
        (retiring || isDraining())
            && (owners == null || ips.stream().noneMatch(ip -> name.equals(owners.byIp().get(ip))));
    if (owners != null
        && (!owners.equals(election.owners())
            || settled != election.settled()
            || !node.speaker.takenOver().equals(election.takenOver())
            || !node.speaker.mandate().equals(election.mandate())
            || !draining.equals(election.draining()))) {
      election =
          election.next(
              owners,
              settled,
              settled && !node.speaker.isSettled(),
              draining,
              node.speaker.takenOver(),
              node.speaker.mandate());
      later(node, MS / 10, this::runCommands);
    }
    for (Effect effect : effects) {
      if (effect instanceof Effect.Restart(var state)) {
        cluster.stored.put(index, state);
        cluster.router.restart(node);
        commands.expectRestart();
        // The loop has stopped, so the process cannot merge back in its last moments.
        cluster.pause(index, 100);
      } else if (effect instanceof Effect.SetAddresses request) {
        route.apply(request);
      } else if (effect instanceof Effect.ServePrimaries(var request)) {
        edges.serve(node, request);
      } else if (effect instanceof Effect.Tell(Note.RoleChanged it)) {
        cluster.say(name + " is " + it.role() + " in term " + it.term());
      } else if (effect instanceof Effect.Broadcast) {
        countBroadcast();
      } else if (effect instanceof Effect.RunChecks request) {
        later(node, RUN_NANOS, () -> rerunChecks(request));
      } else if (effect instanceof Effect.Leave) {
        commands.leaveDrains(restarting);
        commands.stop();
        runCommands();
        // The process outlives its loop until its commands have ended.
        started.forEach(this::finish);
        states.run(commands);
      }
    }
  }

  /** A description that flaps floods the loops of all peers. */
  private void countBroadcast() {
    broadcastNanos.addLast(cluster.nowNanos());
    if (broadcastNanos.size() > BROADCASTS_MAX
        && cluster.nowNanos() - broadcastNanos.removeFirst() < 1_000 * MS) {
      throw new AssertionError(name + " sends over " + BROADCASTS_MAX + " descriptions a second");
    }
  }

  private void tick(SimNode node) {
    runCommands();
    if (!node.hasLease(cluster.nowNanos())) {
      later(node, commands.restNanos(cluster.nowNanos()), this::runCommands);
    }
    runOwnerCheck();
    later(node, CommandScheduler.TICK_NANOS, () -> tick(node));
  }

  private void runCommands() {
    SimNode node = node();
    long now = cluster.nowNanos();
    long stallNanos = node.speaker.diagnosis().stalls().graceNanos();
    for (var start : commands.update(election, node.hasLease(now), stallNanos, now)) {
      // A stopping speaker waits for its onRelease.
      long waitNanos = start.run().change().owned() ? cluster.loops.waitNanos(node) : 0;
      if (waitNanos == 0 && (node.leaseHeld || !start.run().change().owned())) {
        run(start);
      } else {
        later(node, waitNanos, () -> runLate(start));
      }
    }
    states.run(commands);
    var event = new Event.CommandsEnded(commands.takeResults());
    if (!event.results().isEmpty()) {
      later(node, MS / 10, () -> cluster.step(node, event));
    }
  }

  private void runLate(CommandScheduler.Start<Hooks> start) {
    // As Loop.afterLease does.
    if (!node().leaseHeld && node().hasLease(cluster.nowNanos())) {
      later(node(), 5 * MS, () -> runLate(start));
      return;
    }
    runCommands();
    if (commands.confirm(start, node().hasLease(cluster.nowNanos()))) {
      run(start);
    } else {
      ended(start);
    }
  }

  private void run(CommandScheduler.Start<Hooks> start) {
    if (start.run().change().owned() && !claimFails) {
      beforePromotion.run();
      writable = true;
    }
    promoted = start.run().change().owned();
    if (!promoted) {
      beforeDemotion.run();
    }
    hasRunCommand = true;
    started.add(start);
    promotions += promoted ? 1 : 0;
    if (promoted && !route.exists()) {
      throw new AssertionError(name + " runs onClaim without the route");
    }
    cluster.report(
        name
            + (promoted ? " runs onClaim: " : " runs onRelease: ")
            + start.run().change().reason());
    long millis = promoted || releaseMillis == 0 ? random.nextLong(1, 200) : releaseMillis;
    later(node(), millis * MS, () -> ended(start));
  }

  private void ended(CommandScheduler.Start<Hooks> start) {
    started.remove(start);
    finish(start);
    runCommands();
  }

  private void finish(CommandScheduler.Start<Hooks> start) {
    boolean release = !start.run().change().owned();
    writable &= !release || releaseFails;
    commands.ended(start, release ? !releaseFails : !claimFails);
  }

  private void later(SimNode node, long nanos, Runnable action) {
    cluster.timeline.in(nanos, () -> cluster.whenAwake(node, action));
  }

  Verdicts.Member report() {
    return new MixedReport(cluster, this, tested).member();
  }

  @Override
  public String toString() {
    return name;
  }
}
