package dev.starling.cli.explain;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import dev.starling.cli.client.SpeakerOption;
import dev.starling.cli.status.Table;
import dev.starling.cli.status.UnknownNames;
import dev.starling.election.ServiceIp;
import dev.starling.status.answer.Ownership;
import dev.starling.status.node.NodeStatus;
import java.util.TreeSet;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling owns}. */
public final class OwnsCommand implements Command {
  private static final int UNKNOWN = 4;

  private final SpeakerOption speaker;

  public OwnsCommand(SpeakerOption speaker) {
    this.speaker = speaker;
  }

  @Override
  public String name() {
    return "owns";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Tell by the exit code whether this host owns an IP.")
        .description("For a job that only the owner runs: starling owns -q web && backup")
        .footer(
            "",
            "Exit codes: 0 yes, 1 the speaker does not answer or cannot tell, 2 bad arguments,",
            "3 no, 4 no such IP or service has an election.");
    spec.addPositional(
        PositionalParamSpec.builder()
            .paramLabel("IP|SERVICE")
            .type(String.class)
            .arity("1")
            .required(true)
            .description("An IP, or a service, which stands for its first IP in the status.")
            .build());
    spec.addOption(OptionSpec.builder("-q", "--quiet").description("Print only errors.").build());
    speaker.describe(spec);
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    String subject = arguments.matchedPositionalValue(0, "");
    NodeStatus status = speaker.client(arguments, console).status().value();
    return switch (Ownership.of(status, subject)) {
      case Ownership.Known known ->
          console.print(
              known.answer(
                  arguments.hasMatchedOption("--quiet"), SpeakerOption.wantsJson(arguments)));
      case Ownership.Unsure(String why) -> throw cannotTell(status, why);
      case Ownership.Unelected _ -> {
        String text = Table.shown(unknown(status, subject));
        console.err().println("starling owns: " + text + "; 'starling status' lists the IPs");
        yield UNKNOWN;
      }
    };
  }

  private static String unknown(NodeStatus status, String subject) {
    if (ServiceIp.parse(subject) != null) {
      return status.node() + " has no elected IP " + subject;
    }
    var services = new TreeSet<String>(status.ips().stream().map(NodeStatus.Ip::service).toList());
    return "%s has no elected IP of a service '%s'%s"
        .formatted(status.node(), subject, UnknownNames.names(subject, services));
  }

  private static Failure cannotTell(NodeStatus status, String why) {
    return new Failure(Table.shown("the speaker on " + status.node() + " cannot tell: " + why));
  }
}
