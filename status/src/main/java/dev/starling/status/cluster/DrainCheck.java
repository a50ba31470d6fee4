package dev.starling.status.cluster;

import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code /api/drain-check}: whether a move from a node would keep its connections.
 *
 * @param ageMillis since the start of the last finished check; null before the first
 * @param openWithoutDrain the connections to the node's IPs that a move would not drain; null if
 *     they could not be counted
 * @param passed how many paths have passed
 * @param paths the first of the others, the failed ones first
 * @param pathCount how many others there are
 */
public record DrainCheck(
    String node,
    @Nullable Long ageMillis,
    @Nullable Integer openWithoutDrain,
    int passed,
    List<PathStatus.Path> paths,
    int pathCount,
    List<Problem> problems) {
  /** The answer must fit a message between two speakers. */
  private static final int PATHS_MAX = 64;

  private static final int PROBLEMS_MAX = 8;

  public static DrainCheck of(String node, PathStatus status, long nowNanos) {
    PathStatus.Check check = status.check();
    List<PathStatus.Path> others =
        status.paths().stream()
            .filter(it -> !it.hasPassed())
            .sorted(Comparator.comparing(it -> !it.result().equals(PathStatus.FAILED)))
            .toList();
    return new DrainCheck(
        node,
        check == null ? null : Instants.millisBetween(check.beganNanos(), nowNanos),
        check == null ? null : check.openWithoutDrain(),
        status.paths().size() - others.size(),
        others.stream().limit(PATHS_MAX).toList(),
        others.size(),
        status.problems().stream().limit(PROBLEMS_MAX).toList());
  }
}
