package dev.starling.cli.drain;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.client.ControlOption;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.client.SpeakerOption;
import dev.starling.cli.drain.Poller.Progress;
import dev.starling.cli.drain.Poller.State;
import dev.starling.cli.status.Table;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.election.Plural;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.control.ControlReply;
import dev.starling.status.control.ControlRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling promote}: the operator's word that the missing nodes serve nothing. */
public final class PromoteCommand implements Command {
  private static final long POLL_NANOS = 500_000_000L;
  private static final int POLLS = 10;

  /** Creates the command. */
  public PromoteCommand() {}

  @Override
  public String name() {
    return "promote";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Let this node become the primary without the missing nodes.")
        .description(
            "Needs root. First make sure that no missing node runs the application, or there are"
                + " two primaries. Exit code 3: the command is refused, an IP still has no owner, or onClaim has not succeeded.");
    spec.addOption(
        OptionSpec.builder("--force")
            .description(
                "Go on although the old primary's host still answers, or its onRelease has failed."
                    + " First stop the application there.")
            .build());
    DrainOptions.describeTimeout(spec);
    ControlOption.describe(spec);
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    var poller = new Poller(DrainOptions.timeout(arguments));
    ControlReply.Speaker speaker = ControlOption.send(arguments, ControlRequest.IDENTIFY, "");
    SpeakerClient client = DrainCommand.clientOf(speaker);
    boolean forced = DrainOptions.isForced(arguments);
    var check = new PromoteCheck(client.get("/api/cluster", ClusterStatus.class));
    Optional<String> refusal = check.refusal(forced);
    if (refusal.isPresent()) {
      console.out().println(Table.shown("Refused: " + refusal.get()));
      return SpeakerOption.BAD_FINDING;
    }
    var _ =
        ControlOption.send(arguments, ControlRequest.PROMOTE, forced ? ControlRequest.FORCED : "");
    String done = speaker.node() + " no longer waits for " + String.join(", ", check.awaited());
    console.out().println(Table.shown(done + "."));
    List<Announcers> ips = awaitOwners(client, speaker.node());
    long owned = ips.stream().filter(ip -> ip.owner().equals(speaker.node())).count();
    long silent = ips.stream().filter(Announcers::problem).count();
    console.out().println("It owns " + Plural.of(owned, "IP") + ".");
    if (silent > 0) {
      String some = Plural.of(silent, "IP");
      console.out().println("No node announces " + some + "; 'starling why IP' gives the reason.");
    }
    Progress roles =
        poller.await(
            () -> roles(new Promotions(client.get("/api/cluster", ClusterStatus.class)), ips));
    roles.causes().forEach(cause -> console.out().println(Table.shown(cause)));
    return silent > 0 || roles.state() != State.DONE ? SpeakerOption.BAD_FINDING : ExitCode.OK;
  }

  /** Judges whether the owner of each IP has finished its {@code onClaim}. */
  static Progress roles(Promotions now, List<Announcers> ips) {
    Set<String> failures = new LinkedHashSet<>();
    Set<String> waits = new LinkedHashSet<>();
    for (Announcers ip : ips) {
      if (!now.hasRoles(ip.service()) || now.primary(ip.service()).isPresent()) {
        continue;
      }
      // With an owner, a report of a blocked promotion dates from before this command.
      ProblemCode[] fatal =
          ip.problem()
              ? new ProblemCode[] {ProblemCode.PROMOTION_FAILED, ProblemCode.PROMOTION_BLOCKED}
              : new ProblemCode[] {ProblemCode.PROMOTION_FAILED};
      now.troubles(ip.service(), fatal).forEach(it -> failures.add(it.sentence()));
      now.whyNotPromoted(ip.service(), ip.owner()).ifPresent(why -> waits.add(why + "."));
    }
    if (!failures.isEmpty()) {
      return new Progress(State.FAILED, List.copyOf(failures));
    }
    return waits.isEmpty() ? Progress.DONE : new Progress(State.PENDING, List.copyOf(waits));
  }

  private static List<Announcers> awaitOwners(SpeakerClient client, String node) {
    for (int left = POLLS; ; left--) {
      LockSupport.parkNanos(POLL_NANOS);
      List<Announcers> ips = List.copyOf(AnnouncersReader.all(client, node).values());
      if (left == 1 || ips.stream().noneMatch(Announcers::problem)) {
        return ips;
      }
    }
  }
}
