package dev.starling.cli.drain;

import dev.starling.cli.Failure;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.drain.DrainResult.Outcome;
import dev.starling.cli.status.Table;
import dev.starling.core.ProblemCatalog;
import dev.starling.core.connections.ring.ConnectionStatus.Coverage;
import dev.starling.core.step.problems.ConnectionProblem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.election.Plural;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.NodeReport.Draining;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Objects;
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

  /** What the last answer said of the node; null before the first. */
  private @Nullable NodeState last;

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
    return last == null ? null : last.entry().connections();
  }

  /** Whether the node drains IPs, and has yet to count their connections. */
  private boolean isCounting() {
    Draining left = remaining();
    return last != null && last.isMember() && left != null && left.open() == null;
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
            .filter(it -> it.is(ConnectionProblem.CONNECTIONS_RULES_REFUSED));
    return Stream.concat(node.entry().reported().obstacles(), refusals)
        .filter(
            it ->
                it.concernsConnections()
                    && !MoveRisks.isOfTheCheck(ProblemCatalog.kindOf(it))
                    && !it.is(ConnectionProblem.CONNECTIONS_OFF)
                    && !it.is(ConnectionProblem.CONNECTIONS_LIST_FULL))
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
    NodeState atEnd = Objects.requireNonNull(last, "a wait ends only after an answer");
    long lost = broken(atEnd) - broken(atStart());
    if (lost > 0) {
      return Optional.of(
          "The drain has ended, and has broken "
              + Plural.of(lost, "open connection")
              + ". The node's log has the reason, in its line on the connection drain.");
    }
    if (atEnd.entry().drainCoverage() == null && atStart().entry().drainCoverage() != null) {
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

  /** Has the node test its paths once more, and judges the finished wait. */
  private DrainResult end(DrainResult moved) {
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
                + Plural.of(coverage.ipsWithoutDrain(), "IP")
                + " without connections.drain or with a failing check.");
  }

  private DrainResult withRemaining(DrainResult moved, PrintWriter progress) {
    Duration wait = request.connectionWait();
    if (wait != null) {
      return await(wait, progress)
          .map(obstacle -> timedOut(moved, obstacle))
          .orElseGet(() -> end(moved));
    }
    long beganNanos = System.nanoTime();
    Optional<String> obstacle = poll();
    while (isCounting() && System.nanoTime() - beganNanos < FIRST_COUNT_NANOS) {
      pause.run();
      obstacle = poll();
    }
    return remaining() == null || obstacle.isEmpty()
        ? moved
        : moved.with(Outcome.DONE, obstacle.get() + ". To wait, add --wait-connections DURATION.");
  }

  private static DrainResult timedOut(DrainResult moved, String obstacle) {
    return moved.with(
        Outcome.TIMEOUT,
        "The wait for connections has timed out: "
            + obstacle
            + ". Repeat the command to wait again.");
  }

  /** Returns the obstacle that has outlasted the wait. As for the move, two polls must agree. */
  private Optional<String> await(Duration wait, PrintWriter progress) {
    long beganNanos = System.nanoTime();
    long shownNanos = beganNanos - PROGRESS_NANOS;
    String shown = "";
    boolean wasOver = false;
    while (true) {
      Optional<String> obstacle = poll();
      long now = System.nanoTime();
      if (obstacle.isEmpty() ? wasOver : now - beganNanos >= wait.toNanos()) {
        return obstacle;
      }
      wasOver = obstacle.isEmpty();
      boolean mayShow = !isCounting() && !request.json() && now - shownNanos >= PROGRESS_NANOS;
      if (mayShow && obstacle.isPresent() && !obstacle.get().equals(shown)) {
        shown = obstacle.get();
        progress.println(Table.shown("Waiting: " + shown + "."));
        progress.flush();
        shownNanos = now;
      }
      pause.run();
    }
  }

  /** Asks the speaker, keeps its answer, and returns why the node may still have connections. */
  private Optional<String> poll() {
    try {
      ClusterStatus cluster = client.get("/api/cluster", ClusterStatus.class);
      NodeState node = NodeState.in(cluster, client, request.node());
      audit.observe(cluster, node);
      last = node;
      return obstacle(cluster, node);
    } catch (Failure | SpeakerClient.Refused e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private static Optional<String> obstacle(ClusterStatus cluster, NodeState node) {
    String name = node.entry().name();
    Draining left = node.entry().connections();
    if (left != null) {
      String what =
          left.open() == null
              ? " may still serve connections"
              : " still serves " + Plural.of(left.open(), "connection");
      return Optional.of(name + what + " to " + Plural.of(left.ips(), "IP"));
    }
    // A new speaker learns of its predecessor's drains from its peers.
    if (cluster.verdict().findings().stream()
        .anyMatch(
            it -> it.code() == ProblemCode.NODE_SETTLING && it.nodes().contains(cluster.node()))) {
      return Optional.of("the speaker of " + cluster.node() + " is starting");
    }
    // A report from before the move lists no drain either.
    boolean early = node.lacksReport() || node.isHandingOver() || !node.state().equals("DRAINING");
    return node.isMember() && early
        ? Optional.of(name + " does not report that it is drained")
        : Optional.empty();
  }
}
