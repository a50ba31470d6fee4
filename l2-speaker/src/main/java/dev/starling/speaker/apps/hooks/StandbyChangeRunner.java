package dev.starling.speaker.apps.hooks;

import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.health.HostState;
import dev.starling.core.health.Transitions;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.apps.exec.Exit;
import dev.starling.status.node.ApplicationStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs each {@code onStandbyChange} when the core asks for it, on a thread of its own. A demotion
 * therefore never waits for it.
 */
public final class StandbyChangeRunner {
  private static final String COMMAND = ApplicationStatus.ON_STANDBY_CHANGE;

  private final String node;
  private final Consumer<PrimaryReport> core;
  private final Map<String, ServiceSettings> services = new HashMap<>();
  private final SortedMap<String, HookStatus> status = new TreeMap<>();

  /** The runs that the core still wants, by their serial numbers. */
  private final Map<Long, Thread> running = new HashMap<>();

  private boolean stopped;

  public StandbyChangeRunner(String node, Consumer<PrimaryReport> core) {
    this.node = node;
    this.core = core;
  }

  /** Applies new settings to the later runs. */
  public synchronized void configure(SpeakerSettings config) {
    services.clear();
    for (ServiceSettings service : config.ownServices()) {
      if (service.hooks().onStandbyChange() != null) {
        services.put(service.name(), service);
        status.putIfAbsent(
            service.name(), HookStatus.unused(service.name(), COMMAND, System.nanoTime()));
      }
    }
    status.keySet().retainAll(services.keySet());
  }

  /** Starts a command. Does not block. */
  public synchronized void start(PrimaryRequest.StandbyChange request) {
    ServiceSettings service = services.get(request.service());
    if (stopped || service == null) {
      // A reload has removed the command since the core asked.
      core.accept(new PrimaryReport.StandbyChangeEnded(request.serial(), /* succeeded= */ false));
      return;
    }
    String reason = request.ready() ? "standby-ready" : "standby-lost";
    var cause = new Transitions.Change(/* owned= */ true, reason, "");
    var invocation =
        new Invocation(
            node,
            service.name(),
            COMMAND,
            service.hooks().onStandbyChange(),
            service.hooks().timeout(),
            new Transitions.Run(cause, service.ips(), service.ips()),
            HostState.OWNER,
            /* change= */ null);
    status.computeIfPresent(service.name(), (_, it) -> it.started(reason, System.nanoTime()));
    long serial = request.serial();
    Runnable task = () -> ended(request, invocation.execute(() -> isWanted(serial)));
    running.put(serial, Thread.ofPlatform().daemon().name("command").start(task));
  }

  private synchronized boolean isWanted(long serial) {
    return running.containsKey(serial);
  }

  private synchronized void ended(PrimaryRequest.StandbyChange request, Exit exit) {
    status.computeIfPresent(request.service(), (_, it) -> it.ended(exit, System.nanoTime()));
    if (running.remove(request.serial()) != null) {
      boolean succeeded = exit.kind() == Exit.Kind.SUCCESS;
      core.accept(new PrimaryReport.StandbyChangeEnded(request.serial(), succeeded));
    }
  }

  /** Kills a command, and reports no end. */
  public synchronized void cancel(long serial) {
    Thread thread = running.remove(serial);
    if (thread != null) {
      thread.interrupt();
    }
  }

  /** Returns the command of each service that has one. */
  public synchronized List<ApplicationStatus.Command> status() {
    return status.values().stream().map(it -> it.report(System.nanoTime())).toList();
  }

  /** Kills the commands that still run. */
  public synchronized void stop() {
    stopped = true;
    List.copyOf(running.keySet()).forEach(this::cancel);
  }
}
