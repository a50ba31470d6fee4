package dev.starling.cli.doctor.rules;

import dev.starling.cli.feature.CommandFeatures;
import dev.starling.core.ProblemCatalog;
import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.step.problems.ConnectionProblem;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemKind;
import dev.starling.netfilter.Obstacle;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.host.HostFaults;
import dev.starling.status.cluster.DrainCheck;
import dev.starling.status.cluster.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Judges whether this host can keep connections. Failover works without, so nothing fails. */
public final class ConnectionCheck {
  private static final String NO_OBSTACLE =
      "The speaker reports no obstacle to keeping connections.";

  private ConnectionCheck() {}

  /** Whether the file asks for a drain or a reset. */
  public static boolean applies(SpeakerSettings config) {
    return config.keepsConnections();
  }

  /** Whether the speaker drains an IP, which on Kubernetes an annotation may ask for. */
  public static boolean applies(SpeakerView view) {
    return view.self().drainCoverage() != null;
  }

  /** Judges what the doctor's own process has found, in place of a speaker. */
  public static Finding ofKernel(@Nullable Obstacle obstacle) {
    if (obstacle == null) {
      return Topic.CONNECTIONS.pass("The kernel can keep connections.");
    }
    return obstacle == Obstacle.NO_NET_ADMIN
        ? Topic.CONNECTIONS.skipped("This check needs CAP_NET_ADMIN; run as root.")
        : Topic.CONNECTIONS.warning(obstacle.message(), obstacle.remedy());
  }

  /** Returns the finding for a kernel without an obstacle, whose paths no speaker has tested. */
  public static Finding withoutSpeaker() {
    return Topic.CONNECTIONS.skipped(
        "The kernel can keep connections, but only a running speaker tests the path to its peers.");
  }

  /**
   * Judges the speaker's new test of its paths, and what the verdict says of the other nodes. It
   * passes only if neither has a finding. {@link MemberCheck} shows the speaker's own problems.
   */
  public static List<Finding> ofSpeaker(SpeakerView view) {
    List<Problem> own =
        view.report().problems().stream()
            .filter(it -> isOwnTopic(ProblemCatalog.kindOf(it)))
            .toList();
    DrainCheck check = view.drainCheck();
    List<Problem> news = new ArrayList<>(check == null ? List.of() : check.problems());
    news.removeAll(own);
    List<Problem> notes =
        view.report().notes().stream()
            .filter(
                it ->
                    isOwnTopic(ProblemCatalog.kindOf(it))
                        && !it.is(ConnectionProblem.CONNECTIONS_OFF))
            .toList();
    news.removeAll(notes);
    news.addAll(notes);
    // The verdict repeats the problems of this node in other words.
    boolean elsewhere = own.isEmpty() && news.isEmpty();
    for (Verdict.Finding each : view.cluster().verdict().findings()) {
      if (elsewhere && isOwnTopic(each.code())) {
        String nodes = each.nodes().isEmpty() ? "" : String.join(", ", each.nodes()) + ": ";
        news.add(new Problem(each.cause(), "", nodes + each.message(), each.remedy()));
      }
    }
    if (!own.isEmpty() || !news.isEmpty()) {
      return news.stream().map(it -> Topic.CONNECTIONS.warning(it.message(), it.remedy())).toList();
    }
    Finding paths = applies(view) ? ofPaths(check) : Topic.CONNECTIONS.pass(NO_OBSTACLE);
    List<Finding> found = new ArrayList<>(List.of(paths));
    found.addAll(CommandFeatures.collect(it -> it.connectionFindings(view)));
    return found;
  }

  /** {@link #ofTable} reports a full table. */
  private static boolean isOwnTopic(ProblemKind code) {
    return code.topic() == ProblemKind.Topic.CONNECTIONS
        && code != ConnectionProblem.CONNECTIONS_TABLE_FULL;
  }

  private static Finding ofPaths(@Nullable DrainCheck check) {
    if (check == null) {
      return Topic.CONNECTIONS.skipped("The speaker has not tested the path to its peers.");
    }
    if (!check.paths().isEmpty()) {
      PathStatus.Path path = check.paths().getFirst();
      return Topic.CONNECTIONS.skipped(
          "The path to %s on %s is not tested: %s."
              .formatted(path.peer(), path.link(), path.reason()));
    }
    return check.passed() == 0
        ? Topic.CONNECTIONS.skipped("The speaker has no peer to test the path to.")
        : Topic.CONNECTIONS.pass("A forwarded packet has passed the path to each peer and back.");
  }

  /** Warns of a conntrack table that is nearly full. An unknown number is negative. */
  public static List<Finding> ofTable(long entries, long max, boolean container) {
    String fix = container ? "" : "sysctl -w net.netfilter.nf_conntrack_max=" + 2 * max;
    return HostFaults.conntrackTable(entries, max, container).stream()
        .map(it -> Topic.CONNECTIONS.warning(it.message(), it.remedy()).fixedBy(fix))
        .toList();
  }
}
