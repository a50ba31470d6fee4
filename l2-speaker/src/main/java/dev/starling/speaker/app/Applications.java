package dev.starling.speaker.app;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.Owners;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.health.Mandate;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.apps.health.HealthMonitor;
import dev.starling.speaker.apps.hooks.DaemonAwareStates;
import dev.starling.speaker.apps.hooks.HookRunner;
import dev.starling.speaker.apps.hooks.OwedReleases;
import dev.starling.speaker.apps.hooks.ReportedStates;
import dev.starling.speaker.apps.primary.PrimaryEdges;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.loop.EventQueue;
import dev.starling.status.node.ApplicationStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The speaker's contact with the applications behind its services: checks and commands. */
final class Applications {

  private final HealthMonitor health;
  private final HookRunner hooks;
  private final List<FeatureEdge> features;
  private final PrimaryEdges primaries;
  private final DaemonAwareStates states;
  private SpeakerSettings config;
  private boolean begun;
  private boolean stopping;

  /**
   * Takes over running checks.
   *
   * @param permit returns until when the speaker may answer
   */
  Applications(
      SpeakerSettings config,
      HealthMonitor health,
      ReportedStates stored,
      LongSupplier permit,
      LongSupplier stallGraceNanos,
      EventQueue queue,
      List<FeatureEdge> features) {
    this.health = health;
    this.features = features;
    primaries = new PrimaryEdges(config, System.getenv(), queue::post);
    states = new DaemonAwareStates(stored);
    hooks =
        new HookRunner(
            config.node(),
            () -> permit.getAsLong() - System.nanoTime() > 0,
            health::isHealthy,
            health::isTested,
            states);

    hooks.tolerate(stallGraceNanos);
    health.follow(hooks::tenure);
    this.config = config;
  }

  /** Sets the record of owed releases, and what else each {@code onClaim} waits for. */
  void beforeClaim(OwedReleases owed, Runnable wait) {
    hooks.recordIn(owed);
    hooks.beforeClaim(
        () -> {
          owed.awaitReleases();
          wait.run();
        });
  }

  /** Posts the settings that the core must have before their plan. */
  void beforePlan(SpeakerSettings next) {
    primaries.configure(next);
  }

  /** Connects the checks and commands to the core, which must have the plan. */
  void postTo(Consumer<Event> core) {
    health.postTo(core);
    hooks.postTo(core);
  }

  /** Hands a request of the core to the checks. Does not block. */
  void rerun(Effect.RunChecks request) {
    health.rerun(request);
  }

  /** Hands a request of the core to the term file, the echoes or the fence. Does not block. */
  void serve(PrimaryRequest request) {
    primaries.serve(request);
  }

  /** Returns how long the drain of a stop may wait for demotions, and then for the features. */
  synchronized Duration handoverLimit() {
    return features.stream()
        .map(FeatureEdge::handoverLimit)
        .reduce(HookRunner.demotionLimit(config), Duration::plus);
  }

  /** Enables the commands, once the speaker has its port and a view. */
  synchronized void begin() {
    if (!stopping) {
      begun = true;
      primaries.begin();
      hooks.configure(config);
    }
  }

  /** Applies a changed settings file, after its plan is posted. */
  void reconfigure(SpeakerSettings changed) {
    health.configure(changed);

    synchronized (this) {
      config = changed;
      if (begun) {
        hooks.configure(changed);
      }
    }
  }

  void ownersChanged(
      Owners owners,
      boolean settled,
      boolean standby,
      Set<ServiceIp> draining,
      Set<ServiceIp> takenOver,
      Mandate mandate) {
    hooks.ownersChanged(owners, settled, standby, draining, takenOver, mandate);
  }

  ApplicationStatus status() {
    List<ApplicationStatus.Command> commands = new ArrayList<>(hooks.status());
    features.forEach(feature -> commands.addAll(feature.commands()));
    commands.addAll(primaries.commands());
    return new ApplicationStatus(health.status(), List.copyOf(commands));
  }

  /** Returns how long {@link #finishStop} may take. */
  Duration stopLimit() {
    return hooks.hasCommands() ? HookRunner.STOP_LIMIT : Duration.ZERO;
  }

  /** Ends the checks, before the drain. */
  void beginStop() throws InterruptedException {
    synchronized (this) {
      stopping = true;
    }
    hooks.expectStop();
    health.stop();
  }

  /** Keeps the stop from releasing the services that survive a restart. */
  void expectRestart() {
    hooks.expectRestart();
  }

  /** Sets whether the stop leaves the {@code onRelease} of draining IPs to the next speaker. */
  void leaveDrains(boolean leave) {
    hooks.leaveDrains(leave);
  }

  /** Runs the remaining {@code onRelease} commands, after the speaker has fallen silent. */
  void finishStop() throws InterruptedException {
    for (FeatureEdge feature : features) {
      feature.finishStop();
    }
    hooks.stop(stopLimit());
    primaries.close();
    states.beforeExit();
  }

  /** Returns {@link HealthMonitor#problems}. */
  public List<Problem> problems() {
    return health.problems();
  }
}
