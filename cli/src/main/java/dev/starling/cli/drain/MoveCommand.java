package dev.starling.cli.drain;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.client.ControlOption;
import dev.starling.status.control.ControlReply;
import dev.starling.status.control.ControlRequest;
import dev.starling.status.control.MoveArgument;
import java.time.Duration;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling move}: makes another host the primary of one service. */
public final class MoveCommand implements Command {
  @Override
  public String name() {
    return "move";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Make a host the primary of a service, and wait until it is.")
        .description(
            "Needs root, on any host of the cluster. The old primary runs onRelease, and then HOST"
                + " runs onClaim. Exit code 3: the move is refused, a command has failed, the"
                + " promotion is blocked, or the time is up.");
    spec.addPositional(name(0, "SERVICE", "A service whose onClaim makes a primary."));
    spec.addPositional(name(1, "HOST", "The node to promote."));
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
    ControlReply.Speaker speaker = ControlOption.send(arguments, ControlRequest.IDENTIFY, "");
    return new MoveProcedure(DrainCommand.clientOf(speaker), move, new Poller(timeout))
        .run(() -> ControlOption.send(arguments, ControlRequest.MOVE, move.text()), console);
  }
}
