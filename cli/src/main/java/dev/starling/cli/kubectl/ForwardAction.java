package dev.starling.cli.kubectl;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import dev.starling.cli.client.SpeakerClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Runs an ordinary command on this machine, against a forwarded port. */
record ForwardAction(Command command) implements ClusterCommand.Action {
  @Override
  public String name() {
    return command.name();
  }

  @Override
  public void describe(CommandSpec spec) {
    command.describe(spec);
    spec.remove(spec.findOption("--config"));
  }

  @Override
  public int run(SpeakerSearch search, ParseResult arguments, Console console) {
    try (Tunnel tunnel = Tunnel.open(search, 0, ClusterOptions.warning(arguments, console))) {
      List<String> words = new ArrayList<>(List.of("--address=" + tunnel.address()));
      words.addAll(ClusterOptions.others(arguments));
      CommandSpec spec = CommandSpec.create().name(arguments.commandSpec().qualifiedName());
      command.describe(spec);
      ParseResult parsed = new CommandLine(spec).parseArgs(words.toArray(String[]::new));
      return through(tunnel, () -> command.run(parsed, console));
    }
  }

  /** Runs the body. Its failure names the node: the local port means nothing to the user. */
  static int through(Tunnel tunnel, IntSupplier body) {
    try {
      return body.getAsInt();
    } catch (Failure e) {
      String speaker = "the speaker on " + tunnel.node();
      throw new Failure(
          e instanceof SpeakerClient.Absent
              ? "lost the connection to " + speaker
              : String.valueOf(e.getMessage()).replace(tunnel.address(), speaker));
    }
  }
}
