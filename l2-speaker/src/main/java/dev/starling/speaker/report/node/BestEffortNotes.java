package dev.starling.speaker.report.node;

import dev.starling.core.ProblemCatalog;
import dev.starling.core.step.problems.ConnectionProblem;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import java.util.List;

/**
 * Tells notes from problems. A platform that cannot support a feature is not at fault if only the
 * installation's default has turned that feature on.
 */
public final class BestEffortNotes {
  private BestEffortNotes() {}

  /** {@code needed} says whether a feature in use depends on the forwarding of connections. */
  public static boolean isNote(Problem problem, SpeakerSettings settings, boolean needed) {
    KubernetesSection kubernetes = settings.kubernetes();
    if (kubernetes == null) {
      return false;
    }
    boolean connections = kubernetes.bestEffort().connections();
    return switch (ProblemCatalog.kindOf(problem)) {
      case ConnectionProblem.CONNECTIONS_OFF -> true;
      // A full table drops the node's new connections, whatever the settings are.
      case ConnectionProblem.CONNECTIONS_TABLE_FULL -> false;
      case ProblemCode.PING_NOT_ANSWERED, ProblemCode.PING_RANGES_EXCEEDED ->
          kubernetes.bestEffort().ping();
      case ProblemCode.DEAD_PODS_NOT_AVOIDED -> connections;
      default -> connections && !needed && problem.concernsConnections();
    };
  }

  /** Says what a cluster loses by opting out. */
  public static List<Problem> ofOptOut(SpeakerSettings settings) {
    if (settings.kubernetes() == null || settings.keepsConnections()) {
      return List.of();
    }
    return List.of(
        ConnectionProblem.CONNECTIONS_OFF.of(
            "The setting connections is off. Unless Services opt in, open connections break when"
                + " an IP moves, and requests reach a dead node's Pods until those are marked, or"
                + " else for about 50 s.",
            "Set the chart's netAdmin=true and connections.enabled=auto, or remove the component"
                + " no-net-admin, and leave out the setting connections."));
  }
}
