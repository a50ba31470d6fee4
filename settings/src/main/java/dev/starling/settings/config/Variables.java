package dev.starling.settings.config;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Environment variables that are each the default of one setting. With them a kustomize component
 * changes a setting without replacing the user's file.
 */
public record Variables(Map<String, String> environment) {
  public static final String ASSIGN = "STARLING_ASSIGN";
  public static final String GENERATE_KEY = "STARLING_GENERATE_KEY";
  public static final String AUTO_ROTATE = "STARLING_AUTO_ROTATE";
  public static final String HTTP_ADDRESS = "STARLING_HTTP_ADDRESS";

  public static final String RESTART_GRACE = "STARLING_RESTART_GRACE";
  public static final String FAILBACK_DAMPING = "STARLING_FAILBACK_DAMPING";
  public static final String CONNECTIONS_DRAIN = "STARLING_CONNECTIONS_DRAIN";
  public static final String CONNECTIONS_RESET = "STARLING_CONNECTIONS_RESET";
  public static final String PING = "STARLING_PING";
  public static final String HTTP_METRICS_ONLY = "STARLING_HTTP_METRICS_ONLY";

  /** Lists the features that are on where they work, on Kubernetes: connections and ping. */
  public static final String BEST_EFFORT = "STARLING_BEST_EFFORT";

  /** The variables that belong to no optional feature. */
  static final Set<String> SHARED =
      Set.of(
          ASSIGN,
          GENERATE_KEY,
          AUTO_ROTATE,
          HTTP_ADDRESS,
          RESTART_GRACE,
          FAILBACK_DAMPING,
          CONNECTIONS_DRAIN,
          CONNECTIONS_RESET,
          PING,
          HTTP_METRICS_ONLY,
          BEST_EFFORT);

  public static final Variables NONE = new Variables(Map.of());

  boolean isBestEffort(String feature) {
    return List.of(environment.getOrDefault(BEST_EFFORT, "").split("[,\\s]+", -1))
        .contains(feature);
  }

  /** Returns the name of the speakers' DaemonSet and ServiceAccount, which the chart can change. */
  public String daemonSet() {
    return environment.getOrDefault("STARLING_DAEMON_SET", "starling-speaker");
  }
}
