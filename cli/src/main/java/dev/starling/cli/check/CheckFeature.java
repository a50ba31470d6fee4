package dev.starling.cli.check;

import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import java.util.List;

/**
 * What an optional feature adds to {@code starling check}. The settings have no fault, and each
 * default adds nothing.
 */
public interface CheckFeature {
  /** An interface that a setting names. */
  record NamedInterface(String setting, String name) {}

  /**
   * Returns the lines on which nodes get a service's traffic. They precede the lines on
   * connections, because they may explain those.
   */
  default List<String> trafficSummary(SpeakerSettings config) {
    return List.of();
  }

  /** Returns the feature's other lines in the summary. */
  default List<String> summary(SpeakerSettings config) {
    return List.of();
  }

  /** Returns what is valid but probably unwanted, each line with its setting first. */
  default List<String> warnings(SpeakerSettings config) {
    return List.of();
  }

  /** Returns the interfaces that a host with this service must have for the feature. */
  default List<NamedInterface> namedInterfaces(ServiceSettings service) {
    return List.of();
  }

  /**
   * Whether the feature names the router for the replies from {@code ip}. The host then needs
   * neither a subnet nor a route of its own for that IP's clients.
   */
  default boolean routesReplies(ServiceSettings service, ServiceIp ip) {
    return false;
  }
}
