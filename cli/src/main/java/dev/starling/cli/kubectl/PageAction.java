package dev.starling.cli.kubectl;

import dev.starling.cli.Console;
import dev.starling.cli.client.SpeakerOption;
import dev.starling.status.json.Json;
import java.util.function.Consumer;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code kubectl starling page}. */
final class PageAction implements ClusterCommand.Action {
  private static final int MAX_PORT = 65_535;

  /** What {@code --json} prints. */
  record Output(String url, String node) {}

  @Override
  public String name() {
    return "page";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Forward the status page to this machine, and print its address.")
        .description("Runs until Ctrl-C. If the speaker fails, the address moves to another one.")
        .footer("", "Exit codes: 1 no speaker answers, 2 bad arguments.");
    spec.addOption(
        OptionSpec.builder("-p", "--port")
            .paramLabel("PORT")
            .type(int.class)
            .description("The port on 127.0.0.1 (default: a free one).")
            .build());
    spec.addOption(OptionSpec.builder("--json").description("Print JSON for programs.").build());
  }

  @Override
  public int run(SpeakerSearch search, ParseResult arguments, Console console) {
    int port = arguments.matchedOptionValue("--port", 0);
    if (port < 0 || port > MAX_PORT) {
      throw new ParameterException(
          arguments.commandSpec().commandLine(), "--port: " + port + " is not from 0 to 65535");
    }
    Consumer<String> warning = ClusterOptions.warning(arguments, console);
    try (Tunnel tunnel = Tunnel.open(search, port, warning)) {
      String url = "http://" + tunnel.address() + "/";
      String json = Json.text(new Output(url, tunnel.node()));
      console.out().println(SpeakerOption.wantsJson(arguments) ? json : url);
      console.out().flush();
      warning.accept("forwarding to the speaker on " + tunnel.node() + "; press Ctrl-C to stop");
      tunnel.hold();
      return ExitCode.OK;
    }
  }
}
