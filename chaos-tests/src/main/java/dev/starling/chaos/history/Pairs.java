package dev.starling.chaos.history;

import dev.starling.chaos.history.judge.PairJudge;
import dev.starling.chaos.history.judge.PairJudge.Played;
import dev.starling.chaos.history.stage.PairStage;
import dev.starling.chaos.history.stage.Stopwatch;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import dev.starling.histories.script.PairScript;
import dev.starling.histories.script.PairStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Plays each script in two networks side by side: with its options off, and with them on. */
final class Pairs implements AutoCloseable {
  private static final Executor THREADS =
      job -> Thread.ofPlatform().name("operation").daemon().start(job);

  private final String prefix = "stl" + ProcessHandle.current().pid();
  private final Path launcher;
  private final Path evidence;
  private final Consumer<String> say;
  private final Remains remains;
  private int started;

  /** The parameters are those of a {@link Series}. */
  Pairs(Path home, Path launcher, Path evidence, Consumer<String> say) {
    this.launcher = launcher;
    this.evidence = evidence;
    this.say = say;
    this.remains = Remains.of(home, prefix);
  }

  PairOutcome run(PairScript script) {
    started++;
    Plan plan = Plan.of(script.hostCount());
    try (PairStage off = stage(plan, List.of(), "off" + started);
        PairStage on = stage(plan, script.options(), "on" + started)) {
      PairOutcome outcome = perform(script, plan, off, on);
      Path folder =
          Files.createDirectories(evidence.resolve("pair-" + started + "-" + script.name()));
      Files.writeString(folder.resolve("story"), outcome.summary() + "\n" + outcome.story());
      for (String host : plan.nodes()) {
        Files.write(folder.resolve(host + "-off.log"), Files.readAllBytes(off.files().log(host)));
        Files.write(folder.resolve(host + "-on.log"), Files.readAllBytes(on.files().log(host)));
      }
      say.accept(
          outcome.summary()
              + "\n"
              + (outcome.passed() ? "" : outcome.story())
              + "  (story and logs: "
              + folder
              + ")");
      return outcome;
    } catch (IOException e) {
      throw new LabException("cannot write the files of " + script.name(), e);
    }
  }

  @Override
  public void close() {
    remains.close();
  }

  private PairStage stage(Plan plan, List<PairScript.Option> options, String name)
      throws IOException {
    Path folder = Files.createDirectory(remains.folder().resolve(name));
    return new PairStage(plan, options, prefix + "-" + name, folder, launcher);
  }

  private static PairOutcome perform(PairScript script, Plan plan, PairStage off, PairStage on) {
    List<PairStage> both = List.of(off, on);
    List<Played> played = new CopyOnWriteArrayList<>();
    Stopwatch clock = new Stopwatch();
    Optional<String> error = Optional.empty();
    try {
      both.forEach(PairStage::awaitStart);
      both.forEach(stage -> stage.startClients(clock));
      Patience.pause(1_000);
      List<CompletableFuture<Void>> running = new ArrayList<>();
      for (PairStep step : script.steps()) {
        if (step.verb() == PairStep.Verb.WAIT) {
          Patience.pause(step.amount());
        } else {
          double from = clock.now();
          running.add(
              begin(step, plan, both)
                  .whenComplete((_, _) -> played.add(new Played(step, from, clock.now()))));
        }
      }
      allOf(running.stream()).join();
      PairStage.awaitLosses();
      both.forEach(PairStage::checkAlive);
    } catch (LabException | CompletionException e) {
      error = Optional.of(String.valueOf(e.getMessage()));
    }
    return new PairOutcome(
        script,
        new PairJudge(played, off.losses(), on.losses(), on.lateness(clock)),
        clock.zero(),
        error);
  }

  private static CompletableFuture<Void> begin(PairStep step, Plan plan, List<PairStage> both) {
    return allOf(
        plan.nodes().stream()
            .filter(step::strikes)
            .flatMap(
                host ->
                    both.stream()
                        .map(
                            stage ->
                                CompletableFuture.runAsync(
                                    () -> stage.play(step, host), THREADS))));
  }

  private static CompletableFuture<Void> allOf(Stream<CompletableFuture<Void>> jobs) {
    return CompletableFuture.allOf(jobs.toArray(CompletableFuture<?>[]::new));
  }
}
