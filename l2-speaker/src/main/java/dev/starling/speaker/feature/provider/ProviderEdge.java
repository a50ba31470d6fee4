package dev.starling.speaker.feature.provider;

import dev.starling.core.announce.provider.ProviderRoutes;
import dev.starling.core.announce.provider.RouteIp;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.provider.ProviderSettings;
import dev.starling.settings.host.provider.RouteCommandAudit;
import dev.starling.speaker.feature.FeatureContext;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.loop.EffectExecutor;
import dev.starling.speaker.report.node.ProblemSource;
import dev.starling.status.node.ApplicationStatus;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Gives the core each service's {@code routeCommand}, and runs it when the core asks. */
final class ProviderEdge implements FeatureEdge {
  private final FeatureContext speaker;
  private final RouteRunner runner;

  ProviderEdge(FeatureContext speaker) {
    this.speaker = speaker;
    runner = new RouteRunner(speaker.settings().get());
  }

  @Override
  public void registerEffects(EffectExecutor executor) {
    executor.executeBy(RouteIp.class, request -> runner.start(request, speaker.core()));
  }

  @Override
  public void configure(SpeakerSettings settings) {
    runner.configure(settings);
    speaker.core().accept(ProviderSettings.routeCommands(settings));
  }

  /** Only a look at its file shows that a command has become unusable. */
  @Override
  public ProblemSource fileProblems() {
    Supplier<SpeakerSettings> inForce = speaker.settings();
    return new ProblemSource(
        () -> RouteCommandAudit.problems(inForce.get()),
        () ->
            inForce.get().services().stream().allMatch(it -> ProviderSettings.command(it) == null));
  }

  @Override
  public List<ApplicationStatus.Command> commands() {
    return runner.status();
  }

  /** An owner that stops waits until its successor's command has moved the IPs. */
  @Override
  public Duration handoverLimit() {
    return ProviderRoutes.stopLimit(
        ProviderSettings.routeCommands(speaker.settings().get()).commands().values());
  }

  @Override
  public void finishStop() throws InterruptedException {
    runner.stop();
  }
}
