package dev.starling.cli.drain;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.client.ControlOption;
import dev.starling.status.control.ControlReply;
import dev.starling.status.control.ControlRequest;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling rejoin}: the operator's word that this host is a standby that has caught up. */
public final class RejoinCommand implements Command {
  @Override
  public String name() {
    return "rejoin";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Declare this host a fit standby of a service that has no standby check.")
        .description(
            "Needs root, on the standby. First make sure that its application copies from the"
                + " primary, and has caught up. Exit code 3: the command is refused, or the host"
                + " has not become fit.");
    spec.addPositional(MoveCommand.name(0, "SERVICE", "A service whose onClaim makes a primary."));
    ControlOption.describe(spec);
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    String service = arguments.matchedPositionalValue(0, "");
    ControlReply.Speaker speaker = ControlOption.send(arguments, ControlRequest.IDENTIFY, "");
    return new RejoinProcedure(
            DrainCommand.clientOf(speaker), service, new Poller(RejoinProcedure.TIMEOUT))
        .run(() -> ControlOption.send(arguments, ControlRequest.REJOIN, service), console);
  }
}
