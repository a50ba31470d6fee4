package dev.starling.cli.drain;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.client.ControlOption;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.control.ControlReply;
import dev.starling.status.control.ControlRequest;
import dev.starling.status.control.MoveArgument;
import java.time.Duration;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code starling move}: moves one service to another host. */
public final class MoveCommand implements Command {
  @Override
  public String name() {
    return "move";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Move a service to a host, and wait until it is there.")
        .description(
            "Needs root, on any host of the cluster. If the service has a primary, the old one runs"
                + " onRelease, and then HOST runs onClaim. Any other service stays on HOST until"
                + " --back, or until HOST fails or is drained. Exit code 3: the move is refused, a"
                + " command has failed, the promotion is blocked, or the time is up.");
    spec.addPositional(name(0, "SERVICE", "The name of a service."));
    spec.addPositional(
        name(1, "HOST", "The node that is to serve it.").toBuilder()
            .arity("0..1")
            .required(false)
            .build());
    spec.addOption(
        OptionSpec.builder("--back")
            .description("In place of HOST: return a service without a primary to its usual place.")
            .build());
    spec.addOption(
        OptionSpec.builder("--force")
            .description(
                "Promote HOST even if it is unfit or fails its checks. It may lack writes, which are then lost.")
            .build());
    DrainOptions.describeTimeout(spec);
    ControlOption.describe(spec);
  }

  static PositionalParamSpec name(int index, String label, String description) {
    return PositionalParamSpec.builder()
        .paramLabel(label)
        .type(String.class)
        .index(String.valueOf(index))
        .arity("1")
        .required(true)
        .description(description)
        .build();
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    // A bad argument is reported also where no speaker runs.
    Duration timeout = DrainOptions.timeout(arguments);
    var move =
        new MoveArgument(
            arguments.matchedPositionalValue(0, ""),
            arguments.matchedPositionalValue(1, ""),
            DrainOptions.isForced(arguments));
    boolean back = arguments.hasMatchedOption("--back");
    if (back != move.host().isEmpty()) {
      throw new ParameterException(
          arguments.commandSpec().commandLine(), "give either HOST or --back after the service");
    }
    ControlReply.Speaker speaker = ControlOption.send(arguments, ControlRequest.IDENTIFY, "");
    SpeakerClient client = DrainCommand.clientOf(speaker);
    ClusterStatus cluster = client.get("/api/cluster", ClusterStatus.class);
    var poller = new Poller(timeout);
    var plain = new PlainMove(client, cluster, move, poller);
    if (back) {
      return plain.back(
          () -> ControlOption.send(arguments, ControlRequest.PLACE_BACK, move.service()), console);
    }
    if (cluster.primaryOf(move.service()).isEmpty()) {
      return plain.run(
          () -> ControlOption.send(arguments, ControlRequest.PLACE, move.text()), console);
    }
    return new MoveProcedure(client, move, poller)
        .run(() -> ControlOption.send(arguments, ControlRequest.MOVE, move.text()), console);
  }
}
