package dev.starling.cli.check;

import dev.starling.settings.config.ConnectionSettings;
import dev.starling.settings.config.DrainObstacle;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import java.util.List;

/** What {@code starling check} prints about the setting {@code connections}. */
final class ConnectionSummary {
  private ConnectionSummary() {}

  static List<String> lines(SpeakerSettings config) {
    ConnectionSettings defaults = config.connections();
    if (!defaults.isOn() && config.services().stream().noneMatch(it -> it.connections().isOn())) {
      return List.of();
    }
    if (config.kubernetes() != null) {
      return List.of("connections, by default: " + words(defaults));
    }
    return config.services().stream().map(service -> line(service, defaults)).toList();
  }

  private static String line(ServiceSettings service, ConnectionSettings defaults) {
    String line = "connections of " + service.name() + ": " + words(service.connections());
    var obstacle = DrainObstacle.of(service);
    return obstacle != null && defaults.drains() && !service.connections().drains()
        ? line + " (" + obstacle.cause() + ")"
        : line;
  }

  private static String words(ConnectionSettings settings) {
    return (settings.drains() ? "drain " + settings.drainText() : "no drain")
        + (settings.reset() ? ", reset" : ", no reset");
  }
}
