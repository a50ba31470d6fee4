package dev.starling.cli.drain;

import static dev.starling.cli.drain.DrainResult.count;

import dev.starling.cli.Failure;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.drain.DrainResult.Outcome;
import dev.starling.cli.status.Table;
import dev.starling.core.connections.ring.ConnectionStatus.Coverage;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.NodeReport.Draining;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows the connections that a node still serves after its IPs have moved. */
final class ConnectionWait {
  private static final long FIRST_COUNT_NANOS = 3_000_000_000L;
  private static final long PROGRESS_NANOS = 5_000_000_000L;

  private final SpeakerClient client;
  private final DrainRequest request;
  private final Runnable pause;
  private final ClusterStatus before;
  private final ConnectionAudit audit;
  private @Nullable Draining remaining;
  private boolean counting;
  private long broken;
  private boolean covered;

  ConnectionWait(
      SpeakerClient client,
      DrainRequest request,
      ClusterStatus before,
      ConnectionAudit audit,
      Runnable pause) {
    this.audit = audit;
    this.before = before;
    this.client = client;
    this.request = request;
    this.pause = pause;
  }

  /** Returns what the node drained at the last answer, or null. */
  @Nullable Draining remaining() {
    return remaining;
  }

  /** Returns why the move would break the connections that the operator wants to wait for. */
  Optional<String> whyNotKept() {
    if (request.connectionWait() == null) {
      return Optional.empty();
    }
    NodeState node = atStart();
    if (!node.hasClients()) {
      return Optional.empty();
    }
    if (node.lacksReport()) {
      return Optional.of(request.node() + " has sent no report yet. Remedy: repeat the command");
    }
    if (node.entry().drainCoverage() == null) {
      return Optional.of(
          request.node()
              + " reports no service with connections.drain. Remedy: set it on all nodes");
    }
    // The node does not know that a peer's kernel refuses the rules.
    var refusals =
        before.nodes().stream()
            .flatMap(it -> it.reported().obstacles())
            .filter(it -> it.code() == ProblemCode.CONNECTIONS_RULES_REFUSED);
    return Stream.concat(node.entry().reported().obstacles(), refusals)
        .filter(
            it ->
                it.concernsConnections()
                    && !MoveRisks.isOfTheCheck(it.code())
                    && it.code() != ProblemCode.CONNECTIONS_OFF
                    && it.code() != ProblemCode.CONNECTIONS_LIST_FULL)
        .map(it -> it.message() + ". Remedy: " + it.remedy())
        .findFirst();
  }

  private NodeState atStart() {
    return NodeState.in(before, client, request.node());
  }

  private static long broken(NodeState node) {
    Coverage coverage = node.entry().drainCoverage();
    return coverage == null ? 0 : coverage.brokenConnections();
  }

  /** Returns what has or may have broken connections. */
  private Optional<String> damage() {
    long lost = broken - broken(atStart());
    if (lost > 0) {
      return Optional.of(
          "The drain has ended, and has broken "
              + count(lost, "open connection")
              + ". The node's log has the reason, in its line on the connection drain.");
    }
    if (!covered && atStart().entry().drainCoverage() != null) {
      return Optional.of(
          "The drain may have broken connections: "
              + request.node()
              + " has lost its speaker or the setting.");
    }
    return whyNotKept()
        .map(why -> "The move may have broken connections: " + why + ".")
        .or(
            () ->
                audit.doubts().stream()
                    .findAny()
                    .map(_ -> "The drain has ended, and may have broken connections."));
  }

  private DrainResult ended(DrainResult moved) {
    audit.end();
    return damage()
        .map(it -> moved.with(request.strict() ? Outcome.BROKEN : Outcome.DONE, it))
        .orElseGet(
            () -> moved.with(Outcome.DONE, request.node() + " has no connections left to drain."));
  }

  /** Adds the connections to the result of a finished move, after the wait that is asked for. */
  DrainResult after(DrainResult moved, PrintWriter progress) {
    DrainResult result = withRemaining(moved, progress);
    Coverage coverage = atStart().entry().drainCoverage();
    return coverage == null || coverage.ipsWithoutDrain() == 0 || audit.isIdleWithoutDrain()
        ? result
        : result.with(
            result.outcome(),
            "The move has broken the connections to "
                + count(coverage.ipsWithoutDrain(), "IP")
                + " without connections.drain or with a failing check.");
  }

  private DrainResult withRemaining(DrainResult moved, PrintWriter progress) {
    Duration wait = request.connectionWait();
    if (wait != null) {
      String obstacle = await(wait, progress);
      return obstacle.isEmpty()
          ? ended(moved)
          : moved.with(
              Outcome.TIMEOUT,
              "The wait for connections has timed out: "
                  + obstacle
                  + ". Repeat the command to wait again.");
    }
    long beganNanos = System.nanoTime();
    String obstacle = poll();
    while (counting && System.nanoTime() - beganNanos < FIRST_COUNT_NANOS) {
      pause.run();
      obstacle = poll();
    }
    return remaining == null
        ? moved
        : moved.with(Outcome.DONE, obstacle + ". To wait, add --wait-connections DURATION.");
  }

  /* As for the move, two polls in a row must agree. */
  private String await(Duration wait, PrintWriter progress) {
    long beganNanos = System.nanoTime();
    long shownNanos = beganNanos - PROGRESS_NANOS;
    String shown = "";
    boolean wasOver = false;
    while (true) {
      String obstacle = poll();
      long now = System.nanoTime();
      if (obstacle.isEmpty() ? wasOver : now - beganNanos >= wait.toNanos()) {
        return obstacle;
      }
      wasOver = obstacle.isEmpty();
      boolean news = !wasOver && !counting && !obstacle.equals(shown);
      if (news && !request.json() && now - shownNanos >= PROGRESS_NANOS) {
        progress.println(Table.shown("Waiting: " + obstacle + "."));
        progress.flush();
        shown = obstacle;
        shownNanos = now;
      }
      pause.run();
    }
  }

  /** Returns why the node may still have connections; empty if it has none. */
  private String poll() {
    try {
      return obstacle(client.get("/api/cluster", ClusterStatus.class));
    } catch (Failure | SpeakerClient.Refused e) {
      return String.valueOf(e.getMessage());
    }
  }

  private String obstacle(ClusterStatus cluster) {
    String name = request.node();
    NodeState node = NodeState.in(cluster, client, name);
    Draining left = node.entry().connections();
    audit.observe(cluster, node);
    remaining = left;
    broken = broken(node);
    covered = node.entry().drainCoverage() != null;
    counting = left != null && left.open() == null && node.isMember();
    if (left != null) {
      String what =
          left.open() == null
              ? " may still serve connections"
              : " still serves " + count(left.open(), "connection");
      return name + what + " to " + count(left.ips(), "IP");
    }
    // A new speaker learns of its predecessor's drains from its peers.
    if (cluster.verdict().findings().stream()
        .anyMatch(
            it -> it.code() == ProblemCode.NODE_SETTLING && it.nodes().contains(cluster.node()))) {
      return "the speaker of " + cluster.node() + " is starting";
    }
    // A report from before the move lists no drain either.
    boolean early = node.lacksReport() || node.isHandingOver() || !node.state().equals("DRAINING");
    return node.isMember() && early ? name + " does not report that it is drained" : "";
  }
}
