package dev.starling.speaker.config;

import dev.starling.speaker.config.Setting.Kind;
import java.time.Duration;

/** The settings that select the owner of an IP. */
final class PlacementSettings {
  private static final long FAILBACK_MILLIS_MAX = Duration.ofDays(30).toMillis();
  private static final int PREFER_MAX = 250;

  static final Setting PREFER =
      prefer("prefer", "none", "The default of `services[].prefer`, also for Kubernetes Services.");
  static final Setting FAILBACK =
      failback(
          "failback",
          "`0s`",
          "The default of `services[].failback`, also for Kubernetes Services.");
  static final Setting SERVICE_TOGETHER =
      new Setting(
          "services[].together",
          Kind.FLAG,
          "false",
          "`false`",
          0,
          0,
          true,
          "Gives all IPs of the service one owner.");
  static final Setting SERVICE_PREFER =
      prefer(
          "services[].prefer",
          "`prefer`",
          "Preferred owners, best first. The other nodes follow in hash order.");
  static final Setting SERVICE_FAILBACK =
      failback(
          "services[].failback",
          "`failback`",
          "How long a node that returns or recovers leaves the IPs with a healthy owner, or"
              + " `never`. If neither is set, a check with `when: owner` selects `never`.");

  private PlacementSettings() {}

  private static Setting prefer(String key, String fallback, String doc) {
    return new Setting(key, Kind.NAMES, null, fallback, 0, PREFER_MAX, true, doc);
  }

  private static Setting failback(String key, String fallback, String doc) {
    return new Setting(key, Kind.DURATION, null, fallback, 0, FAILBACK_MILLIS_MAX, true, doc);
  }
}
