package dev.starling.settings.host.provider;

import dev.starling.core.announce.provider.ProviderProblem;
import dev.starling.core.step.problems.Problem;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.health.Program;
import dev.starling.settings.config.provider.ProviderSettings;
import dev.starling.settings.host.CommandLines;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Tests the programs of {@code routeCommand}, without running them. */
public final class RouteCommandAudit {
  private RouteCommandAudit() {}

  /** A standby does not run its {@code routeCommand}, so only this test finds a broken one. */
  public static List<Problem> problems(SpeakerSettings config) {
    Set<Problem> problems = new LinkedHashSet<>();
    for (ServiceSettings service : config.services()) {
      Program route = ProviderSettings.command(service);
      var nodes = service.nodes();
      if (route != null && (nodes == null || nodes.contains(config.node()))) {
        try {
          var _ = CommandLines.find(route.file());
        } catch (IOException e) {
          problems.add(
              ProviderProblem.ROUTE_COMMAND_UNUSABLE.of(
                  "This node cannot start routeCommand: " + e.getMessage() + ".",
                  "Repair the file before this node has to take over."));
        }
      }
    }
    return List.copyOf(problems);
  }
}
