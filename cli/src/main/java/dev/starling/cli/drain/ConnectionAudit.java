package dev.starling.cli.drain;

import dev.starling.cli.client.DrainChecks;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.DrainCheck;
import dev.starling.status.cluster.Forecast;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the reasons to doubt that a drain keeps all connections, from before the move until the
 * end of the wait. They are warnings, and with {@code --strict} failures.
 */
final class ConnectionAudit {
  private static final int DOUBTS_MAX = 16;

  /** The receiver measures a report's age, so an uptime is not exact. */
  private static final long UPTIME_SLACK_MILLIS = 1_000;

  private final Set<String> doubts = new LinkedHashSet<>();
  private final SpeakerClient client;
  private final DrainRequest request;
  private @Nullable MoveRisks risks;
  private long uptimeMillis;
  private int failingChecks;
  private boolean idleWithoutDrain;

  ConnectionAudit(SpeakerClient client, DrainRequest request) {
    this.client = client;
    this.request = request;
  }

  /** Has the node test its paths, and collects why the move would break connections. */
  void begin(ClusterStatus cluster, Forecast forecast) {
    NodeState node = NodeState.in(cluster, client, request.node());
    boolean moves = node.hasClients();
    if (moves ? node.entry().drainCoverage() == null : node.entry().connections() == null) {
      return;
    }
    var found = new MoveRisks(node, cluster, forecast);
    risks = found;
    failingChecks = node.entry().reported().checks().failing();
    followSpeaker(node);
    if (!moves) {
      return;
    }
    DrainCheck check = check();
    idleWithoutDrain = check != null && Integer.valueOf(0).equals(check.openWithoutDrain());
    found.before(cluster, node.entry().drainCoverage(), check).forEach(this::add);
  }

  /** Takes in a state of the cluster during the wait. */
  void observe(ClusterStatus cluster, NodeState node) {
    if (risks == null) {
      return;
    }
    risks.reported(cluster).forEach(this::add);
    followSpeaker(node);
    if (node.entry().reported().checks().failing() > failingChecks) {
      add("A check on " + request.node() + " has begun to fail, which can end a drain uncounted.");
    }
  }

  private void followSpeaker(NodeState node) {
    ClusterStatus.Report report = node.entry().report();
    boolean restarted =
        report != null && report.uptimeMillis() + UPTIME_SLACK_MILLIS < uptimeMillis;
    if (restarted || !node.isMember()) {
      add("The speaker of " + request.node() + " was away, so its count may lack connections.");
    }
    uptimeMillis = report == null ? uptimeMillis : report.uptimeMillis();
  }

  /** A path that broke during the wait lets connections time out, which looks like a clean end. */
  void end() {
    MoveRisks found = risks;
    DrainCheck check = found == null ? null : check();
    if (found != null && check != null) {
      found.failed(check).forEach(this::add);
    } else if (found != null && doubts.isEmpty()) {
      add(request.node() + " has not tested its forwarding paths after the wait.");
    }
  }

  private @Nullable DrainCheck check() {
    Duration limit = request.timeout();
    boolean capped = !request.strict() && limit.compareTo(DrainChecks.PATIENCE) > 0;
    return DrainChecks.fresh(client, request.node(), capped ? DrainChecks.PATIENCE : limit);
  }

  private void add(String doubt) {
    if (doubts.size() < DOUBTS_MAX) {
      doubts.add(doubt);
    }
  }

  List<String> doubts() {
    return List.copyOf(doubts);
  }

  /** Whether the IPs that the move does not drain had no connection just before it. */
  boolean isIdleWithoutDrain() {
    return idleWithoutDrain;
  }
}
