package dev.starling.cli.drain;

import dev.starling.cli.Console;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.client.SpeakerOption;
import dev.starling.cli.drain.Poller.Progress;
import dev.starling.cli.drain.Poller.State;
import dev.starling.cli.status.Table;
import dev.starling.membership.ShellWords;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.control.MoveArgument;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.ExitCode;

/** Moves a service without a primary, or returns it to its usual place, and waits for its IPs. */
final class PlainMove {
  private final SpeakerClient client;
  private final ClusterStatus cluster;
  private final MoveArgument move;
  private final MoveCheck check;
  private final Poller poller;

  PlainMove(SpeakerClient client, ClusterStatus cluster, MoveArgument move, Poller poller) {
    this.client = client;
    this.cluster = cluster;
    this.move = move;
    this.poller = poller;
    check = new MoveCheck(client, cluster, move);
  }

  /** Returns the exit code: 0 done, 3 refused or not done in time. */
  int run(Runnable request, Console console) {
    Optional<String> refusal = check.refusal().or(this::obstacle);
    if (refusal.isPresent()) {
      return fail("Refused: " + refusal.get(), console);
    }
    request.run();
    Progress end =
        poller.await(
            () ->
                ips().stream().allMatch(ip -> ip.owner().equals(move.host()) && !ip.problem())
                    ? Progress.DONE
                    : new Progress(State.PENDING, List.of()));
    String undo = "'starling move " + ShellWords.word(move.service()) + " --back'";
    if (end.state() != State.DONE) {
      return fail(
          "The move of %s to %s did not finish in time. 'starling why' gives the reason, and %s ends the move."
              .formatted(move.service(), move.host(), undo),
          console);
    }
    print(
        "%s is on %s. It stays there until %s, or until %2$s fails, fails its checks or is drained."
            .formatted(move.service(), move.host(), undo),
        console);
    return ExitCode.OK;
  }

  private Optional<String> obstacle() {
    if (ips().stream().allMatch(ip -> ip.owner().isEmpty())) {
      return Optional.of(move.service() + " has no owner. 'starling why' gives the reason.");
    }
    // For 0.5 members: they do not elect by a move.
    return cluster.nodes().stream()
        .filter(it -> it.member() && it.reported().version().startsWith("0.5"))
        .findFirst()
        .map(it -> it.name() + " runs release 0.5. Upgrade it, or drain the service's owner.");
  }

  /** Ends the move, and waits until two looks in a row find the same owners. */
  int back(Runnable request, Console console) {
    Optional<String> refusal =
        check
            .unknownService()
            .or(
                () ->
                    cluster
                        .primaryOf(move.service())
                        .map(_ -> move.service() + " has a primary. Name the host to promote."));
    if (refusal.isPresent()) {
      return fail("Refused: " + refusal.get(), console);
    }
    request.run();
    String[] owners = {""};
    Progress end =
        poller.await(
            () -> {
              Collection<Announcers> ips = ips();
              String before = owners[0];
              owners[0] =
                  ips.stream()
                      .flatMap(it -> it.nodes().stream())
                      .distinct()
                      .sorted()
                      .collect(Collectors.joining(", "));
              return owners[0].equals(before) && ips.stream().noneMatch(Announcers::problem)
                  ? Progress.DONE
                  : new Progress(State.PENDING, List.of());
            });
    String ended = move.service() + " follows its settings again";
    if (end.state() != State.DONE) {
      return fail(ended + ", but no node announces it. 'starling why' gives the reason.", console);
    }
    print(ended + ", and is on " + owners[0] + ".", console);
    return ExitCode.OK;
  }

  private Collection<Announcers> ips() {
    return AnnouncersReader.of(client, move.service()).values();
  }

  private static int fail(String line, Console console) {
    print(line, console);
    return SpeakerOption.BAD_FINDING;
  }

  private static void print(String line, Console console) {
    console.out().println(Table.shown(line));
  }
}
