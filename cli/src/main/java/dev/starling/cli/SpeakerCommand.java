package dev.starling.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code starling speaker}. */
final class SpeakerCommand implements Command {
  private static final List<String> LEVELS = List.of("trace", "debug", "info", "warn", "error");

  private final SpeakerProcess process;
  private final DefaultFile defaultFile;

  SpeakerCommand(SpeakerProcess process, DefaultFile defaultFile) {
    this.defaultFile = defaultFile;
    this.process = process;
  }

  /**
   * The options of {@code speaker --config /FILE [--log-format json]}, as supervisors start it;
   * null for any other line. This spares a start picocli, whose classes are too old for the AOT
   * cache.
   */
  static @Nullable SpeakerOptions usual(List<String> line) {
    if (line.size() < 3
        || !line.subList(0, 2).equals(List.of("speaker", "--config"))
        || !line.get(2).matches("/[ -~]*")) {
      return null;
    }
    List<String> rest = line.subList(3, line.size());
    boolean json = rest.equals(List.of("--log-format", "json"));
    return json || rest.isEmpty()
        ? new SpeakerOptions(Path.of(line.get(2)), json ? LogFormat.JSON : LogFormat.TEXT, "info")
        : null;
  }

  @Override
  public String name() {
    return "speaker";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Run a speaker.")
        .description(
            "Runs until it is stopped (SIGTERM, SIGINT: it hands its IPs over first). SIGHUP,"
                + " or a change of the file, applies the file again. SIGUSR1 ends it for a"
                + " restart: with restartGrace it keeps its IPs.")
        .footer(
            "",
            "Exit codes: 0 stopped on request, 1 failed, 2 bad arguments or a bad file,",
            "3 an invariant is broken: others take over, restart it.");
    spec.addOption(
        OptionSpec.builder("-c", "--config")
            .paramLabel("FILE")
            .type(String.class)
            .description("The settings, as YAML (" + defaultFile.path() + ").")
            .build());
    spec.addOption(
        OptionSpec.builder("--log-format")
            .paramLabel("FORMAT")
            .type(String.class)
            .defaultValue("text")
            .completionCandidates(List.of("text", "json"))
            .description("text (default), or json: one object per line.")
            .build());
    spec.addOption(
        OptionSpec.builder("--log-level")
            .paramLabel("LEVEL")
            .type(String.class)
            .defaultValue("info")
            .completionCandidates(List.of("trace", "debug", "info", "warn", "error"))
            .description("trace, debug, info (default), warn, error.")
            .build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    String format = arguments.matchedOptionValue("--log-format", "text");
    String level = arguments.matchedOptionValue("--log-level", "info");
    LogFormat logFormat =
        switch (format) {
          case "text" -> LogFormat.TEXT;
          case "json" -> LogFormat.JSON;
          default ->
              throw wrong(arguments, "--log-format: " + format + " is neither text nor json");
        };
    String logLevel = level.toLowerCase(Locale.ROOT);
    if (!LEVELS.contains(logLevel)) {
      String words = String.join(", ", LEVELS);
      throw wrong(arguments, "--log-level: " + level + " is none of " + words);
    }
    Path config =
        arguments.hasMatchedOption("--config")
            ? Path.of(arguments.matchedOptionValue("--config", ""))
            : defaultFile.require(arguments, "--config FILE");
    return process.run(new SpeakerOptions(config, logFormat, logLevel));
  }

  private static ParameterException wrong(ParseResult arguments, String problem) {
    return new ParameterException(arguments.commandSpec().commandLine(), problem);
  }
}
