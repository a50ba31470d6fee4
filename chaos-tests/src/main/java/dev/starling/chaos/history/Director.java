package dev.starling.chaos.history;

import dev.starling.chaos.history.judge.Episode;
import dev.starling.chaos.history.judge.Sample;
import dev.starling.chaos.history.stage.Stage;
import dev.starling.chaos.history.stage.Stopwatch;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Pace;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Step;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** Plays the steps of a history on a stage, and records when they ran. */
final class Director {
  private static final int FAULTS_AT_ONCE = 2;

  /** A fault of a script lasts up to ten minutes. */
  private static final Duration FAULT_LIMIT = Duration.ofMinutes(12);

  /** Without it two short faults of one target would add up to a long one. */
  private static final long RESPITE_MILLIS = 500;

  private final Stage stage;
  private final Stopwatch clock;
  private final Set<String> busy = ConcurrentHashMap.newKeySet();
  private final List<Episode> episodes = new CopyOnWriteArrayList<>();
  private final List<RuntimeException> failures = new CopyOnWriteArrayList<>();

  Director(Stage stage, Stopwatch clock) {
    this.stage = stage;
    this.clock = clock;
  }

  /** Returns when all faults are over. Throws if one could not be injected or undone. */
  void play(List<Step> steps, Pace pace) {
    double pauseSeconds = 0;
    for (Step step : steps) {
      Patience.pause(duration(pauseSeconds).toMillis());
      String target = resolve(step.target());
      String part = pace == Pace.EXACT ? part(step.kind()) + " of " + target : target;
      await(() -> !busy.contains(part) && (pace == Pace.EXACT || busy.size() < FAULTS_AT_ONCE));
      if (!failures.isEmpty()) {
        break;
      }
      busy.add(part);
      Thread.ofPlatform().name("fault").daemon().start(() -> inject(step, target, part));
      if (!step.overlaps()) {
        await(busy::isEmpty);
      }
      pauseSeconds = step.pauseSeconds();
    }
    // No respite follows the last fault.
    await(() -> busy.isEmpty() || episodes.size() == steps.size());
    if (!failures.isEmpty()) {
      throw new LabException("a fault failed", failures.getFirst());
    }
  }

  /** The faults that are over, in the order of their start. */
  List<Episode> episodes() {
    return episodes.stream().sorted(Comparator.comparingDouble(Episode::from)).toList();
  }

  /** What a fault occupies on its host. Even at the exact pace, another must wait for that. */
  private static String part(Kind kind) {
    return switch (kind) {
      case POWER, STOP, CRASH, RESTART, STALL -> "the speaker";
      default -> kind.word();
    };
  }

  private void inject(Step step, String target, String part) {
    double from = clock.now();
    try {
      from = clock.at(stage.inject(step.kind(), target, duration(step.seconds())));
    } catch (RuntimeException e) {
      failures.add(e);
    }
    episodes.add(new Episode(step.kind(), target, from, clock.now()));
    Patience.pause(RESPITE_MILLIS);
    busy.remove(part);
  }

  private void await(BooleanSupplier condition) {
    Patience.await("the end of a fault", FAULT_LIMIT, condition, () -> "faults of " + busy);
  }

  private String resolve(String target) {
    if (!List.of(Step.PRIMARY, Step.STANDBY, Step.LAST_STANDBY).contains(target)) {
      return target;
    }
    String ip = Service.DB.ips().getFirst();
    var seen = stage.observe(clock, List.of());
    String primary =
        seen.requestsTo(ip).reversed().stream()
            .map(Sample::hosts)
            .flatMap(Set::stream)
            .findFirst()
            .orElseThrow(() -> new LabException("no host has served the database"));
    List<String> others =
        Plan.order(seen.setup().hosts(), ip).stream()
            .filter(host -> !host.equals(primary))
            .toList();
    return switch (target) {
      case Step.STANDBY -> others.getFirst();
      case Step.LAST_STANDBY -> others.getLast();
      default -> primary;
    };
  }

  private static Duration duration(double seconds) {
    return Duration.ofMillis(Math.round(seconds * 1_000));
  }
}
