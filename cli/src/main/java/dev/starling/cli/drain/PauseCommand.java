package dev.starling.cli.drain;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.client.ControlOption;
import dev.starling.cli.status.Table;
import dev.starling.core.step.time.Durations;
import dev.starling.status.control.ControlRequest;
import java.time.Duration;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code starling pause} and {@code starling resume}, for a service that this host owns. */
public final class PauseCommand implements Command {
  private static final String FOR = "--for";

  private final boolean pause;

  /** Creates {@code pause}, or else {@code resume}. */
  public PauseCommand(boolean pause) {
    this.pause = pause;
  }

  @Override
  public String name() {
    return pause ? "pause" : "resume";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header(
            pause
                ? "Keep a service on this host for a time, whatever its checks say."
                : "End the pause of a service, so that its checks count again.")
        .description("Needs root on the service's owner. A dead or drained host still fails over.");
    spec.addPositional(
        PositionalParamSpec.builder()
            .paramLabel("SERVICE")
            .type(String.class)
            .arity("1")
            .required(true)
            .description("The service's name.")
            .build());
    if (pause) {
      spec.addOption(
          OptionSpec.builder(FOR)
              .paramLabel("TIME")
              .type(String.class)
              .required(true)
              .description("How long, such as 30m. It replaces the time of an earlier pause.")
              .build());
    }
    ControlOption.describe(spec);
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    String service = arguments.matchedPositionalValue(0, "");
    String time = arguments.matchedOptionValue(FOR, "");
    long millis = pause ? millis(arguments, time) : 0;
    String node =
        ControlOption.send(arguments, ControlRequest.PAUSE, millis + " " + service).node();
    String result =
        pause
            ? service + " stays on " + node + " for " + time + ", whatever its checks say."
            : "The checks of " + service + " count on " + node + ".";
    console.out().println(Table.shown(result));
    return ExitCode.OK;
  }

  private static long millis(ParseResult arguments, String text) {
    Duration time = Durations.parse(text);
    if (time == null || time.compareTo(ControlRequest.PAUSE_MAX) > 0 || time.toSeconds() < 1) {
      throw new ParameterException(
          arguments.commandSpec().commandLine(),
          "%s: '%s' is no time from 1s to %sh; give one such as 30m"
              .formatted(FOR, Table.shown(text), ControlRequest.PAUSE_MAX.toHours()));
    }
    return time.toMillis();
  }
}
