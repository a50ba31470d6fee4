package dev.starling.core.connections.pathtest;

import dev.starling.core.step.problems.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the tests of the forwarding paths have found: whether the packets that this node passes on
 * reach each peer. {@code PathTests} writes it, and the status shows it. With it {@code starling
 * drain --strict} refuses a move that would break connections. Immutable.
 *
 * @param problems the failed paths, and the peers that lack the drain of a service
 * @param check the last finished check before a move; null before the first
 */
public record PathStatus(List<Path> paths, List<Problem> problems, @Nullable Check check) {
  public static final PathStatus NONE = new PathStatus(List.of(), List.of(), null);

  public static final String PASSED = "passed";
  public static final String FAILED = "failed";
  public static final String UNTESTED = "untested";

  public boolean hasFailed() {
    return paths.stream().anyMatch(it -> it.result.equals(FAILED));
  }

  /**
   * The path to a peer and back, on one link and for one family.
   *
   * @param family {@code ipv4} or {@code ipv6}
   * @param result {@link #PASSED}, {@link #FAILED} or {@link #UNTESTED}
   * @param reason a sentence without its full stop; empty for a path that has passed
   */
  public record Path(String peer, String link, String family, String result, String reason) {
    public boolean hasPassed() {
      return result.equals(PASSED);
    }
  }

  /**
   * Each path has been tested again since {@code beganNanos}.
   *
   * @param openWithoutDrain the connections to the served IPs that a move would not drain; null if
   *     they could not be counted
   */
  public record Check(long beganNanos, @Nullable Integer openWithoutDrain) {}
}
