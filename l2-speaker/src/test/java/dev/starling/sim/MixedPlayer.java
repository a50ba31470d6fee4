package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.Rendezvous;
import dev.starling.histories.script.FaultKind;
import dev.starling.histories.script.Line;
import dev.starling.histories.script.Line.Limit;
import dev.starling.histories.script.Line.Mark;
import dev.starling.histories.script.Pace;
import dev.starling.histories.script.Script;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Simulation;
import dev.starling.histories.script.Step;
import dev.starling.histories.search.Harm;
import dev.starling.histories.search.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Plays the lines of a script on a simulated cluster. A random history acts only through {@link
 * #play}, so the lines that it has played repeat it exactly.
 */
final class MixedPlayer {
  static final long TICK_MILLIS = 20;

  private static final long MS = 1_000_000;

  /** How long the speakers may take to recover after the last fault, a damped failback included. */
  private static final long PATIENCE_MILLIS = 600_000;

  /** The lab's pause between two queued faults of one target. */
  private static final long RESPITE_MILLIS = 500;

  /** In the lab a fault ends with the start of a JVM, which joins this much later. */
  private static final long LAUNCH_MILLIS = 1_000;

  /** An outage has not healed if it lasts this long beyond a rest. */
  private static final long HEALING_MILLIS = 60_000;

  /** An outage has healed once the clients have been served for this long. */
  private static final long STEADY_MILLIS = 5_000;

  /** A history had findings. The message has them, the script and the story. */
  static final class Failure extends AssertionError {
    private static final long serialVersionUID = 1;

    private Failure(String message) {
      super(message);
    }
  }

  /** Ends a history that does not heal. */
  private static final class NotHealed extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotHealed(String cause) {
      super("not healed: " + cause);
    }
  }

  final MixedSettings settings;
  final Cluster cluster;
  final List<MixedHost> hosts = new ArrayList<>();
  final MixedFaults faults;
  final MixedJudge judge;
  final MixedProvider provider;

  private final Script script;
  private final long timing;
  private final List<Line> played = new ArrayList<>();

  /** Exists from the end of the first rest. */
  private @Nullable Recording recording;

  /** Builds the cluster. The simulated service takes its settings from {@code services}. */
  MixedPlayer(Script script, Set<Service> services, long timing, MixedExcuses excuses) {
    this.script = script;
    this.timing = timing;
    var random = new SplittableRandom(timing);
    settings = MixedSettings.of(script, services);
    cluster = new Cluster(settings.size(), random.nextLong(), this::checkEvent);
    cluster.delayMaxNanos = random.nextLong(MS / 2, 4 * MS);
    cluster.graceNanos = MixedSettings.GRACE_MILLIS * MS;
    cluster.stallNanos = MixedSettings.STALL_MILLIS * MS;
    var joins = new SplittableRandom(~timing);
    cluster.groups.joinPauseMillis = _ -> joins.nextInt(4) == 0 ? joins.nextLong(200, 600) : 0;
    cluster.timeline.eventsMax = 2_000_000;
    cluster.addresses.strict = true;
    cluster.probes.onHosts = true;
    cluster.network.guests.set(0, timing % 2 == 0 ? 0 : settings.size());
    cluster.configuration.file = node -> hosts.get(node.index).plan();
    cluster.beforePlan = node -> hosts.get(node.index).beforePlan();
    provider = new MixedProvider(cluster, hosts, timing);
    cluster.afterStep = (node, effects) -> hosts.get(node.index).afterStep(effects);
    cluster.afterStep = cluster.afterStep.andThen(provider::afterStep);
    for (int i = 0; i < settings.size(); i++) {
      hosts.add(new MixedHost(i, cluster, settings, hosts, random.split()));
    }
    faults = new MixedFaults(cluster, settings, hosts);
    judge = new MixedJudge(cluster, settings, hosts, faults, excuses);
  }

  /** Returns the seed of the cluster, which selects its IPs. */
  static long clusterSeed(long timing) {
    return new SplittableRandom(timing).nextLong();
  }

  /** Returns what has happened to the service's first IP, and what the judge has found. */
  Transcript transcript() {
    return Objects.requireNonNull(recording, "the hosts have not come to rest")
        .transcript()
        .withFindings(judge.findings.all().stream().map(Violation::rule).toList());
  }

  private void checkEvent() {
    judge.invariants.checkUnique();
  }

  /** Plays the whole script. */
  void run() {
    run(() -> script.lines().forEach(this::play));
  }

  /** Runs {@code steps} between two rests, and throws a {@link Failure} after a finding. */
  void run(Runnable steps) {
    judge.findings.collect(() -> playBetweenRests(steps));
    List<Violation> found = judge.findings.all();
    if (!found.isEmpty()) {
      throw new Failure(
          "%s\n\n# To keep this history, store it in chaos-tests/histories/simulated.\n%s\n# The story:\n%s\n%s"
              .formatted(
                  found.stream().map(Violation::text).collect(Collectors.joining("\n")),
                  played().text(),
                  settings,
                  cluster.story()));
    }
  }

  private void playBetweenRests(Runnable steps) {
    try {
      hosts.forEach(MixedHost::start);
      rest();
      judge.expectOverlaps();
      recording = new Recording(cluster, cluster.ips.getFirst());
      steps.run();
      if (!played.isEmpty() && !List.of(Mark.REST, Mark.DISCONNECT).contains(played.getLast())) {
        rest();
      }
      awaitHealing();
    } catch (NotHealed e) {
      judge.findings.add(Harm.NOT_HEALED, "not healed", String.valueOf(e.getMessage()));
    }
  }

  /** Returns the script that repeats this run so far. */
  Script played() {
    var simulation = new Simulation(script.simulation().features(), OptionalLong.of(timing));
    return new Script(script.setup(), script.pace(), simulation, List.of(), played);
  }

  /** Returns the hosts in the order of the hash for the service. */
  List<String> ranking() {
    return Rendezvous.order(cluster.ips.getFirst(), script.setup().hosts());
  }

  void play(Line line) {
    record(line);
    if (line != Mark.CHECK) {
      // A check still sees the faults that end at its moment.
      faults.endDue(judge::ends);
    }
    switch (line) {
      case Line.Fault fault -> begin(fault);
      case Line.End(FaultKind kind, String host) -> end(kind, resolve(host));
      case Line.Wait(long millis) -> pass(millis);
      case Line.Ips(String host, List<Integer> numbers) -> edit(resolve(host), numbers);
      case Limit limit -> judge.allow(limit);
      case Mark.AWAIT -> await(() -> busy().isEmpty());
      case Mark.REST -> rest();
      case Mark.CHECK -> judge.checkState();
      case Mark.CONNECT -> judge.clients.connect(judge.primary());
      case Mark.DISCONNECT -> disconnect();
      case Mark.STRICT -> judge.expectOperations();
      case Mark.OVERLAPPING -> judge.expectOverlaps();
    }
  }

  private void record(Line line) {
    if (line instanceof Line.Wait(long more)
        && !played.isEmpty()
        && played.getLast() instanceof Line.Wait(long before)) {
      played.set(played.size() - 1, new Line.Wait(before + more));
    } else {
      played.add(line);
    }
  }

  private void begin(Line.Fault line) {
    MixedHost host = resolve(line.target());
    boolean queued = script.pace() == Pace.QUEUED;
    if (queued) {
      Predicate<MixedFault> sameTarget =
          it -> it.host == host && it.kind.strikesOneHost() == line.kind().strikesOneHost();
      await(() -> busy().size() < 2 && busy().stream().noneMatch(sameTarget));
      connectAsInTheLab();
    }
    var fault = new MixedFault(line.kind(), host, line.millis(), faults.nowMillis());
    if (queued && fault.endsTheSpeaker()) {
      fault.untilMillis += LAUNCH_MILLIS;
    }
    judge.begins(fault);
    provider.faultBegins();
    faults.begin(fault);
  }

  /** The lab's clients connect all the time; these do before each fault, if the primary is fit. */
  private void connectAsInTheLab() {
    MixedHost primary = judge.primary();
    if (primary != null
        && primary.promoted
        && busy().stream().noneMatch(it -> it.strikes(primary))) {
      judge.clients.connect(primary);
    }
  }

  private void end(FaultKind kind, MixedHost host) {
    faults.all.stream()
        .filter(it -> it.kind == kind && it.strikes(host) && !it.hasDuration() && !it.ended)
        .forEach(it -> it.untilMillis = faults.nowMillis());
    faults.endDue(judge::ends);
  }

  private void edit(MixedHost host, List<Integer> numbers) {
    judge.fileChanges();
    cluster.report("== ips " + host + " " + numbers);
    host.ips = numbers.stream().map(number -> cluster.ips.get(number - 1)).toList();
    host.save();
  }

  private void disconnect() {
    judge.clients.close();
    pass(7_000);
    judge.findings.check("old primaries", judge.clients::checkReleased);
  }

  /** Returns the faults with a duration that are not over. */
  private List<MixedFault> busy() {
    long since = faults.nowMillis() - (script.pace() == Pace.QUEUED ? RESPITE_MILLIS : 0);
    return faults.all.stream().filter(it -> it.hasDuration() && it.overMillis > since).toList();
  }

  private MixedHost resolve(String target) {
    List<String> names = script.setup().hosts();
    if (target.equals(Step.ALL) || names.contains(target)) {
      return hosts.get(Math.max(0, names.indexOf(target)));
    }
    MixedHost primary = judge.primary();
    assertThat(primary).as("the primary, for the target " + target).isNotNull();
    List<String> others = new ArrayList<>(ranking());
    others.remove(primary.name);
    return switch (target) {
      case Step.STANDBY -> resolve(others.getFirst());
      case Step.LAST_STANDBY -> resolve(others.getLast());
      default -> primary;
    };
  }

  private void rest() {
    await(() -> !faults.any(MixedFault::hasDuration));
    if (!judge.isStrict()) {
      await(() -> busy().isEmpty());
      pass(3_000);
    }
    judge.beginRest();
    await(() -> hosts.stream().allMatch(host -> host.isChecking() && !host.isBackingOff()));
    // A damped failback belongs to the operation that has caused it.
    for (long left = settings.even() ? 10_000 : 4_500; left > 0; left -= 100) {
      pass(100);
      await(() -> hosts.stream().noneMatch(MixedHost::awaitsFailback));
    }
    if (hosts.stream().anyMatch(MixedHost::hasInheritedPromotion)) {
      // Without any owner, onRelease runs 4 s after settling, which can follow the first check.
      pass(1_000);
    }
    if (settings.provided()) {
      await(provider::isAtRest);
      judge.findings.check("the provider's route", provider::checkAtRest);
    }
    judge.endRest();
    awaitHealing();
  }

  /** After a finding the service must return before the next step, which could repair it. */
  private void awaitHealing() {
    long steadyMillis = judge.findings.all().isEmpty() ? STEADY_MILLIS : 0;
    for (long millis = 0; steadyMillis < STEADY_MILLIS; millis += 100) {
      pass(100);
      Optional<String> outage = outage();
      steadyMillis = outage.isEmpty() ? steadyMillis + 100 : 0;
      if (outage.isPresent() && millis > HEALING_MILLIS) {
        throw new NotHealed(outage.get());
      }
    }
  }

  private Optional<String> outage() {
    try {
      judge.checkService();
      if (settings.provided()) {
        provider.checkAtRest();
      }
      return Optional.empty();
    } catch (AssertionError e) {
      return Optional.of(String.valueOf(e.getMessage()).strip());
    }
  }

  private void await(BooleanSupplier condition) {
    long calmMillis = 0;
    while (!condition.getAsBoolean()) {
      pass(100);
      faults.endDue(judge::ends);
      calmMillis += faults.any(MixedFault::hasDuration) ? 0 : 100;
      if (calmMillis > PATIENCE_MILLIS) {
        throw new NotHealed("the speakers do not come to rest");
      }
    }
  }

  /** The checks run on a fixed grid, so two waits equal one of their sum. */
  private void pass(long millis) {
    long until = faults.nowMillis() + millis;
    for (long now = faults.nowMillis(); now < until; now = faults.nowMillis()) {
      faults.endDue(judge::ends);
      long tick = now - now % TICK_MILLIS + TICK_MILLIS;
      cluster.runMillis(Math.min(Math.min(until, tick), faults.nextEndMillis()) - now);
      if (faults.nowMillis() == tick) {
        faults.noteRecoveries();
        judge.check();
        if (recording != null) {
          recording.sample();
        }
      }
    }
  }
}
