package dev.starling.cli.explain;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.client.SpeakerOption;
import dev.starling.cli.status.Table;
import dev.starling.status.why.Explanation;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code starling why}. */
public final class WhyCommand implements Command {
  private static final int UNKNOWN = 4;

  private final SpeakerOption speaker;

  public WhyCommand(SpeakerOption speaker) {
    this.speaker = speaker;
  }

  @Override
  public String name() {
    return "why";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Explain which node announces an IP or a service, or why none does.")
        .footer(
            "",
            "Exit codes: 0 announced, 1 the speaker does not answer or cannot tell,",
            "2 bad arguments, 3 not announced, 4 unknown or ambiguous.");
    spec.addPositional(
        PositionalParamSpec.builder()
            .paramLabel("IP|SERVICE")
            .type(String.class)
            .arity("1")
            .required(true)
            .description("An IP, or a service as NAME, NAMESPACE/NAME or svc/NAME.")
            .build());
    speaker.describe(spec);
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    SpeakerClient client = speaker.client(arguments, console);
    byte[] body;
    try {
      body =
          client.get(
              "/api/why?q=" + SpeakerClient.encoded(arguments.matchedPositionalValue(0, "")));
    } catch (SpeakerClient.Refused e) {
      throw new ParameterException(arguments.commandSpec().commandLine(), e.getMessage());
    }
    Explanation answer = client.read(body, Explanation.class);
    if (answer.summary().isEmpty()) {
      throw new Failure(client.address() + " answers, but is not a speaker");
    }
    if (SpeakerOption.wantsJson(arguments)) {
      console.out().println(new String(body, StandardCharsets.UTF_8).strip());
    } else {
      print(answer, console.out());
    }
    if (answer.unconfirmed()) {
      return ExitCode.SOFTWARE;
    }
    if (!answer.found()) {
      return UNKNOWN;
    }
    return answer.announced() ? ExitCode.OK : SpeakerOption.BAD_FINDING;
  }

  private static void print(Explanation answer, PrintWriter out) {
    String summary = answer.summary();
    List<String> lines = new ArrayList<>(List.of(summary));
    Set<String> remedies = new LinkedHashSet<>(answer.remedies());
    for (Explanation.Ip ip : answer.ips()) {
      if (answer.ips().size() > 1 && !ip.sentences().isEmpty()) {
        lines.add("");
      }
      ip.sentences().stream().filter(it -> !it.equals(summary)).forEach(lines::add);
      remedies.addAll(ip.remedies());
    }
    lines.addAll(answer.sentences());
    if (!remedies.isEmpty()) {
      lines.addAll(List.of("", "What to do:"));
      remedies.forEach(remedy -> lines.add("  " + remedy));
    }
    lines.forEach(line -> out.println(Table.shown(line)));
  }
}
