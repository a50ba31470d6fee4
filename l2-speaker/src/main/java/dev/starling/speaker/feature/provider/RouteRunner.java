package dev.starling.speaker.feature.provider;

import dev.starling.core.Event;
import dev.starling.core.announce.provider.RouteCommand;
import dev.starling.core.announce.provider.RouteCommandEnded;
import dev.starling.core.announce.provider.RouteIp;
import dev.starling.core.health.HostState;
import dev.starling.core.health.Transitions;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.health.Program;
import dev.starling.settings.config.provider.ProviderSettings;
import dev.starling.speaker.apps.exec.Exit;
import dev.starling.speaker.apps.hooks.HookStatus;
import dev.starling.speaker.apps.hooks.Invocation;
import dev.starling.status.node.ApplicationStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs each {@code routeCommand} that the core asks for. The core limits their number. */
final class RouteRunner {
  private static final String COMMAND = ApplicationStatus.ROUTE_COMMAND;
  private static final long KILL_MILLIS = 300;

  private final String node;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("command").factory());
  private final Map<String, HookStatus> status = new ConcurrentSkipListMap<>();

  RouteRunner(SpeakerSettings config) {
    node = config.node();
    configure(config);
  }

  /** Lists the services of new settings in the status. */
  void configure(SpeakerSettings config) {
    List<String> names =
        config.services().stream()
            .filter(it -> ProviderSettings.isRouted(it))
            .map(ServiceSettings::name)
            .toList();
    status.keySet().retainAll(names);
    names.forEach(it -> status.putIfAbsent(it, HookStatus.unused(it, COMMAND, System.nanoTime())));
  }

  /** Starts a command, and posts its end to {@code core}. Does not block. */
  synchronized void start(RouteIp request, Consumer<Event> core) {
    if (!threads.isShutdown()) {
      threads.execute(
          () -> core.accept(new RouteCommandEnded(request.ip(), run(request).error().toString())));
    }
  }

  private Exit run(RouteIp request) {
    RouteCommand command = request.command();
    String service = command.service();
    List<ServiceIp> ips = List.of(request.ip());
    var run = new Transitions.Run(new Transitions.Change(true, request.reason(), ""), ips, ips);
    var program = new Program(command.argv(), command.user());
    status.computeIfPresent(service, (_, it) -> it.started(request.reason(), System.nanoTime()));
    Exit exit =
        new Invocation(
                node, service, COMMAND, program, command.timeout(), run, HostState.OWNER, null)
            .execute(() -> true);
    status.computeIfPresent(service, (_, it) -> it.ended(exit, System.nanoTime()));
    return exit;
  }

  /** Returns the command of each service that has one. */
  List<ApplicationStatus.Command> status() {
    return status.values().stream().map(it -> it.report(System.nanoTime())).toList();
  }

  /** Kills the commands that still run. */
  void stop() throws InterruptedException {
    synchronized (this) {
      threads.shutdownNow();
    }
    var _ = threads.awaitTermination(KILL_MILLIS, TimeUnit.MILLISECONDS);
  }
}
