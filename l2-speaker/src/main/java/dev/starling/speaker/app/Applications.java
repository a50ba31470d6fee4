package dev.starling.speaker.app;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.Owners;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.announce.provider.ProviderRoutes;
import dev.starling.core.announce.provider.RouteIp;
import dev.starling.core.health.Mandate;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.provider.ProviderSettings;
import dev.starling.speaker.apps.health.HealthMonitor;
import dev.starling.speaker.apps.hooks.DaemonAwareStates;
import dev.starling.speaker.apps.hooks.HookRunner;
import dev.starling.speaker.apps.hooks.OwedReleases;
import dev.starling.speaker.apps.hooks.ReportedStates;
import dev.starling.speaker.apps.hooks.RouteRunner;
import dev.starling.speaker.apps.primary.PrimaryEdges;
import dev.starling.speaker.loop.EventQueue;
import dev.starling.status.node.ApplicationStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The speaker's contact with the applications behind its services: checks and commands. */
final class Applications {
  private final EventQueue queue;
  private final HealthMonitor health;
  private final HookRunner hooks;
  private final RouteRunner routes;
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
      EventQueue queue) {
    this.health = health;
    this.queue = queue;
    primaries = new PrimaryEdges(config, System.getenv(), queue::post);
    states = new DaemonAwareStates(stored);
    hooks =
        new HookRunner(
            config.node(),
            () -> permit.getAsLong() - System.nanoTime() > 0,
            health::isHealthy,
            health::isTested,
            states);
    routes = new RouteRunner(config);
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
    queue.post(ProviderSettings.routeCommands(next));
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

  /** Starts a {@code routeCommand}. Does not block. */
  void route(RouteIp request, Consumer<Event> core) {
    routes.start(request, core);
  }

  /** Returns how long the drain of a stop may wait for demotions, and then for a provider. */
  synchronized Duration handoverLimit() {
    return HookRunner.demotionLimit(config)
        .plus(ProviderRoutes.stopLimit(ProviderSettings.routeCommands(config).commands().values()));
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
    routes.configure(changed);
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
    return new ApplicationStatus(
        health.status(),
        Stream.of(hooks.status(), routes.status(), primaries.commands())
            .flatMap(List::stream)
            .toList());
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
    routes.stop();
    hooks.stop(stopLimit());
    primaries.close();
    states.beforeExit();
  }
}
