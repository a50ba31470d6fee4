package dev.starling.status.cluster;

import dev.starling.core.ProblemCatalog;
import dev.starling.core.step.problems.ProblemKind;
import java.util.List;

/**
 * The health of the cluster.
 *
 * @param level healthy, warning or critical
 * @param findings worst first; the first of {@code findingCount}
 */
public record Verdict(String level, String summary, long findingCount, List<Finding> findings) {

  /** One fault, with the first of the {@code nodeCount} nodes that have it. */
  public record Finding(
      String level,
      String cause,
      List<String> nodes,
      int nodeCount,
      String message,
      String remedy) {
    public ProblemKind code() {
      return ProblemCatalog.parse(cause);
    }
  }
}
