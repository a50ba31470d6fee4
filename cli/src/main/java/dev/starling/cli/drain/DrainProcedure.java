package dev.starling.cli.drain;

import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import dev.starling.cli.client.DrainChecks;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.drain.DrainProgress.Observation;
import dev.starling.cli.drain.DrainResult.Lost;
import dev.starling.cli.drain.DrainResult.Outcome;
import dev.starling.cli.status.PrivateDetails;
import dev.starling.cli.status.Table;
import dev.starling.election.Plural;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.Forecast;
import dev.starling.status.cluster.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Drains or undrains a node: refuses a drain that would lose an IP, has the caller make the change,
 * waits for the move and prints it. It only reads, from any speaker of the cluster.
 */
public final class DrainProcedure {
  /** The default of {@code --timeout}. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofMillis(500);

  private final SpeakerClient client;
  private final DrainRequest request;
  private final Duration poll;
  private Turn.Flags flags = Turn.Flags.NONE;

  /** Creates the procedure for one request. */
  public DrainProcedure(SpeakerClient client, DrainRequest request) {
    this(client, request, POLL);
  }

  DrainProcedure(SpeakerClient client, DrainRequest request, Duration poll) {
    this.client = client;
    this.request = request;
    this.poll = poll;
  }

  /** Has a drain without {@code --force} wait for the drains of other nodes. */
  public DrainProcedure takingTurns(Turn.Flags shared) {
    flags = request.drain() && !request.force() ? shared : Turn.Flags.NONE;
    return this;
  }

  /**
   * Runs it, and returns the exit code: 0 done, 3 refused, not done in time or not strictly kept, 4
   * undrained but still drained for another reason.
   *
   * @param change sets or clears the drain, and may throw a {@link Failure}. It runs at most once,
   *     also if the node is already in that state
   */
  public int run(Runnable change, Console console) {
    return run(change, /* undo= */ null, console);
  }

  /**
   * The same for a host, whose commands may fail.
   *
   * @param undo ends the drain, so that the old primary can serve on after a failed command
   */
  int run(Runnable change, @Nullable Runnable undo, Console console) {
    var audit = new ConnectionAudit(client, request);
    ClusterStatus cluster;
    ConnectionWait connections;
    DrainResult result;
    try (var turn = new Turn(flags, request.node())) {
      List<String> rivals = turn.take(request.timeout(), nodes -> tellOfWait(nodes, console));
      cluster = client.get("/api/cluster", ClusterStatus.class);
      connections = new ConnectionWait(client, request, cluster, audit, this::pause);
      result = rivals.isEmpty() ? move(change, cluster, connections, audit) : busy(rivals);
    }
    if (result.outcome() == Outcome.DEMOTION_FAILED) {
      result = withCauses(result);
    }
    if (result.outcome() == Outcome.DEMOTION_FAILED && undo != null && !request.force()) {
      undo.run();
      result =
          result.with(result.outcome(), "The drain is lifted, so the node takes its IPs back.");
    }
    if (result.outcome() == Outcome.PROMOTION_FAILED && undo != null && !request.force()) {
      undo.run();
      result =
          result.with(result.outcome(), "The drain is lifted, so the node may be promoted again.");
    }
    if (request.drain() && result.outcome() == Outcome.DONE) {
      result = connections.after(result, console.err());
    }
    if (result.outcome() != Outcome.REFUSED) {
      for (String doubt : audit.doubts()) {
        result = result.with(result.outcome(), "Warning: " + doubt);
      }
    }
    if (!cluster.majority()) {
      result = result.withoutQuorum(cluster.node());
    }
    result.print(request, connections.remaining(), console.out());
    return result.outcome().exitCode;
  }

  /** Makes the change unless it is refused, and waits for the move. */
  private DrainResult move(
      Runnable change, ClusterStatus cluster, ConnectionWait connections, ConnectionAudit audit) {
    long losses = 0;
    boolean unserved = false;
    if (request.drain()) {
      if (!request.force()) {
        DrainChecks.probeServices(client);
      }
      String node = SpeakerClient.encoded(request.node());
      Forecast forecast = client.get("/api/simulate?down=" + node + "&drain=true", Forecast.class);
      losses = forecast.lostCount();
      unserved = cannotServe(forecast);
      if (losses > 0 && !request.force()) {
        return refusal(forecast, new Promotions(cluster));
      }
      Optional<String> notKept = connections.whyNotKept();
      if (notKept.isPresent() && !request.force()) {
        return refusal(notKept.get());
      }
      audit.begin(cluster, forecast);
      List<String> risks = audit.doubts();
      if (!risks.isEmpty() && request.strict() && !request.force()) {
        return strictRefusal(risks);
      }
    }
    var progress = new DrainProgress(request, observe(), losses, !cluster.majority());
    change.run();
    DrainResult result = await(progress);
    return unserved
        ? result.with(result.outcome(), "Warning: the next owner of an IP cannot serve it.")
        : result;
  }

  private static void tellOfWait(List<String> rivals, Console console) {
    console.err().println(Table.shown("Waiting, because " + rivalry(rivals) + "."));
    console.err().flush();
  }

  private static String rivalry(List<String> rivals) {
    return "a drain may be in progress on " + String.join(", ", rivals);
  }

  private static DrainResult busy(List<String> rivals) {
    return new DrainResult(
        Outcome.REFUSED,
        "Refused: " + rivalry(rivals) + ".",
        List.of(),
        List.of(),
        0,
        List.of("Nothing has changed. Repeat the command, or give a longer --timeout."));
  }

  private static DrainResult refusal(String notKept) {
    return new DrainResult(
        Outcome.REFUSED,
        "Refused: --wait-connections cannot keep the connections: " + notKept + ".",
        List.of(),
        List.of(),
        0,
        List.of("Nothing has changed. To move the IPs anyway, leave out --wait-connections."));
  }

  private DrainResult strictRefusal(List<String> risks) {
    String advice = "Nothing has changed. To move the IPs anyway, leave out --strict.";
    return new DrainResult(
        Outcome.REFUSED,
        "Refused: a drain of " + request.node() + " may break connections.",
        List.of(),
        List.of(),
        0,
        Stream.concat(risks.stream(), Stream.of(advice)).toList());
  }

  private DrainResult refusal(Forecast forecast, Promotions promotions) {
    long count = forecast.lostCount();
    List<String> unfit =
        forecast.lost().stream()
            .filter(ip -> ip.reason().equals("NO_FIT_STANDBY"))
            .flatMap(ip -> promotions.unfitStandbys(ip.service()).stream())
            .distinct()
            .toList();
    String remedy = unfit.isEmpty() ? "Bring another node into service" : "Repair a standby";
    String advice =
        "Nothing has changed. %s, or give --force."
            .formatted(cannotServe(forecast) ? "Follow the remedy in 'starling status'" : remedy);
    return new DrainResult(
        Outcome.REFUSED,
        "Refused: a drain of "
            + request.node()
            + " would leave "
            + Plural.of(count, "IP")
            + (cannotServe(forecast)
                ? " without a node that can serve."
                : " without an owner or a route."),
        List.of(),
        forecast.lost().stream().map(ip -> new Lost(ip.ip(), ip.service(), ip.reason())).toList(),
        count,
        Stream.concat(unfit.stream(), Stream.of(advice)).toList());
  }

  private static boolean cannotServe(Forecast forecast) {
    return forecast.lost().stream().anyMatch(it -> it.reason().equals(Simulation.CANNOT_SERVE));
  }

  /*
   * A result counts when two polls in a row give it: the first may come from the speaker's cache,
   * and a router needs a moment to follow a withdrawal.
   */
  private DrainResult await(DrainProgress progress) {
    long deadlineNanos = System.nanoTime() + request.timeout().toNanos();
    // The default timeout is also that of onRelease, whose result is worth four more polls.
    long lastNanos = deadlineNanos + 4 * poll.toNanos();
    DrainResult previous = progress.unknown("the speaker has not answered");
    boolean extended = false;
    boolean handingOver = false;
    while (true) {
      pause();
      DrainResult result;
      try {
        Observation now = observe();
        handingOver = request.drain() && now.isHandingOver();
        result = progress.judge(now);
      } catch (Failure | SpeakerClient.Refused e) {
        // The change is made, and a speaker that restarts will answer again.
        result = progress.unknown(String.valueOf(e.getMessage()));
      }
      boolean finished = result.outcome() != Outcome.TIMEOUT;
      if (finished && result.equals(previous)) {
        return result;
      }
      if (System.nanoTime() - deadlineNanos >= 0) {
        if (!finished && handingOver && System.nanoTime() - lastNanos < 0) {
          previous = result;
          continue;
        }
        if (!finished) {
          return result;
        }
        if (extended) {
          return progress.unknown("the owners or routes keep changing");
        }
        extended = true;
      }
      previous = result;
    }
  }

  private Observation observe() {
    String node = request.node();
    ClusterStatus cluster = client.get("/api/cluster", ClusterStatus.class);
    return new Observation(
        cluster,
        NodeState.in(cluster, client, node),
        Set.copyOf(AnnouncersReader.on(client, node).keySet()),
        AnnouncersReader.all(client, node),
        new Promotions(cluster));
  }

  private void pause() {
    try {
      Thread.sleep(poll);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new Failure("interrupted while waiting for the move; the change stays in force");
    }
  }

  /** Adds the errors of {@code onRelease}, which the nodes' reports lack. */
  private DrainResult withCauses(DrainResult failed) {
    DrainResult result = failed;
    for (var each : PrivateDetails.read(client).value().applications().commands()) {
      String error = each.error().toString();
      if (each.command().equals("onRelease") && !error.isEmpty()) {
        result = result.with(result.outcome(), "onRelease of " + each.service() + ": " + error);
      }
    }
    return result;
  }
}
