package dev.starling.cli;

import dev.starling.cli.client.RecordWithJson;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.client.SpeakerOption;
import dev.starling.cli.status.PrivateDetails;
import dev.starling.cli.status.StatusFilter;
import dev.starling.cli.status.StatusView;
import dev.starling.cli.status.UnknownNames;
import dev.starling.cli.status.Watch;
import dev.starling.status.answer.NagiosLine;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.json.Json;
import dev.starling.status.node.NodeStatus;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code starling status}. */
final class StatusCommand implements Command {
  private static final List<String> FORMATS = List.of("table", "json", NagiosLine.FORMAT);

  /** Longer than a poll of a silent speaker and the rest after it. */
  private static final Duration WATCH_PATIENCE = Duration.ofMinutes(1);

  private final DefaultFile defaultFile;
  private final SpeakerOption speaker;

  StatusCommand(DefaultFile defaultFile) {
    this.defaultFile = defaultFile;
    speaker = new SpeakerOption(defaultFile);
  }

  @Override
  public String name() {
    return "status";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Print the state of a running speaker.")
        .description("A * marks what belongs to the queried speaker.")
        .footer(
            "",
            "Exit codes: 0 printed, 1 no speaker answers, 2 bad arguments.",
            "With --check: 0 healthy, 3 critical, 4 warning.",
            "With -o nagios: 0 healthy, 1 warning, 2 critical or no speaker, 3 bad arguments.");
    speaker.describe(spec);
    spec.addOption(
        OptionSpec.builder("-o", "--output")
            .paramLabel("FORMAT")
            .type(String.class)
            .defaultValue("table")
            .completionCandidates(FORMATS)
            .description("table (default) for people, json for programs, nagios for monitors.")
            .build());
    flag(spec, "Redraw on a terminal; elsewhere, append each change.", "-w", "--watch");
    name(spec, "--service", "Only the IPs, routes and checks of this service.");
    name(spec, "--node", "Only the IPs that this node owns.");
    flag(spec, "Only the IPs, routes and checks that have a problem.", "--problems");
    flag(spec, "Every IP and route, in place of a summary of many.", "--all");
    flag(spec, "Return the verdict as the exit code.", "--check");
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    String typed = arguments.matchedOptionValue("--output", "table");
    String output = typed.toLowerCase(Locale.ROOT);
    if (!FORMATS.contains(output)) {
      throw wrong(arguments, "--output: " + typed + " is none of " + String.join(", ", FORMATS));
    }
    if (output.equals(NagiosLine.FORMAT)) {
      return console.print(nagios(arguments).answer());
    }
    SpeakerClient client = speaker.client(arguments, console);
    boolean json = output.equals("json") || SpeakerOption.wantsJson(arguments);
    boolean all = arguments.hasMatchedOption("--all");
    boolean check = arguments.hasMatchedOption("--check");
    var filter =
        new StatusFilter(
            arguments.matchedOptionValue("--service", ""),
            arguments.matchedOptionValue("--node", ""),
            arguments.hasMatchedOption("--problems"));
    boolean local = !arguments.hasMatchedOption("--address");
    Supplier<RecordWithJson<NodeStatus>> source =
        () -> local ? PrivateDetails.read(client) : client.status();
    if (arguments.hasMatchedOption("--watch")) {
      if (check) {
        throw wrong(arguments, "--check cannot be used with --watch, which does not end");
      }
      Watch.Form plain = isTerminal() ? Watch.Form.TERMINAL : Watch.Form.LINES;
      return watch(json ? Watch.Form.JSON : plain, all, client, source, filter, console);
    }
    var status = source.get();
    if (json && filter.isEmpty() && !check) {
      // Only the peers' reports tell who is the primary, and to gather them takes time.
      boolean needsPeers = !status.value().primaries().isEmpty() || status.value().votesOnly();
      var fields =
          needsPeers ? StatusView.ask(client, status, filter).withPrimaries() : status.json();
      console.out().println(Json.text(fields));
      return ExitCode.OK;
    }
    String unknown = unknownName(client, filter, status.value());
    if (!unknown.isEmpty()) {
      // For programs an empty selection is an answer, with exit code 0.
      if (!json) {
        throw status.value().isStarting() ? new Failure(unknown) : wrong(arguments, unknown);
      }
      warn(unknown, console);
    }
    StatusView view = StatusView.ask(client, status, filter);
    if (json) {
      console.out().println(view.json());
    } else {
      view.print(all, console.out());
    }
    return check ? view.exitCode() : ExitCode.OK;
  }

  private NagiosLine nagios(ParseResult arguments) {
    for (String option : List.of("--json", "--watch", "--service", "--node")) {
      if (arguments.hasMatchedOption(option)) {
        throw wrong(arguments, option + " cannot be used with the one line of --output nagios");
      }
    }
    // Zabbix would put a warning on standard error before the line.
    var silent = new PrintWriter(Writer.nullWriter());
    SpeakerClient client;
    try {
      client = speaker.client(arguments, new Console(silent, silent));
    } catch (Failure e) {
      // An unreadable --config says nothing about the speaker.
      throw wrong(arguments, String.valueOf(e.getMessage()));
    }
    var all = new StatusFilter("", "", /* problems= */ false);
    try {
      return NagiosLine.of(StatusView.ask(client, client.status(), all).verdict().value());
    } catch (Failure e) {
      // A dead speaker stays critical, also for a user who may not read the settings.
      if (client.isAbsent()
          && guessesAddress(arguments)
          && SpeakerProcesses.all().findAny().isPresent()) {
        throw wrong(
            arguments,
            "a speaker runs, but this user may not read its settings; give --address HOST:PORT");
      }
      throw e;
    }
  }

  private boolean guessesAddress(ParseResult arguments) {
    Path settings = defaultFile.path();
    return !arguments.hasMatchedOption("--address")
        && !arguments.hasMatchedOption("--config")
        && !Files.isReadable(settings)
        && !Files.notExists(settings);
  }

  private static String unknownName(SpeakerClient client, StatusFilter filter, NodeStatus status) {
    return UnknownNames.find(
        filter,
        status,
        () -> {
          byte[] cluster = client.getIfServed("/api/cluster");
          return cluster == null ? List.of() : client.read(cluster, ClusterStatus.class).nodes();
        });
  }

  private static void warn(String text, Console console) {
    console.err().println("warning: " + text);
    console.err().flush();
  }

  /** Rests longer after a slow poll, since the status of 20,000 IPs costs the speaker time. */
  private static int watch(
      Watch.Form form,
      boolean all,
      SpeakerClient client,
      Supplier<RecordWithJson<NodeStatus>> source,
      StatusFilter filter,
      Console console) {
    Watch watch = new Watch(form, all, console.out());
    String said = "";
    SharedContainer.Session session =
        SharedContainer.isEntered()
            ? new SharedContainer.Session(
                System.in, WATCH_PATIENCE, () -> Runtime.getRuntime().halt(ExitCode.SOFTWARE))
            : null;
    try {
      while (!console.out().checkError()) {
        long began = System.nanoTime();
        AtomicReference<String> unknown = new AtomicReference<>("");
        watch.poll(
            () -> {
              var status = source.get();
              unknown.set(unknownName(client, filter, status.value()));
              return StatusView.ask(client, status, filter);
            },
            Instant.now());
        String text = String.valueOf(unknown.get());
        // A redraw erases the warning.
        if (!text.isEmpty() && (form == Watch.Form.TERMINAL || !text.equals(said))) {
          warn(text, console);
        }
        said = text;
        long tookMillis = (System.nanoTime() - began) / 1_000_000;
        Thread.sleep(Duration.ofMillis(Math.clamp(4 * tookMillis, 1_000L, 10_000L)));
        if (session != null) {
          session.noteProgress();
        }
        if (session != null && !session.isOpen()) {
          throw new Failure(
              "in a container, --watch ends with its input; use 'kubectl exec -it', or"
                  + " 'kubectl starling status --watch'");
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return ExitCode.OK;
  }

  @SuppressWarnings("SystemConsoleNull") // null again without a terminal since Java 25
  private static boolean isTerminal() {
    java.io.Console terminal = System.console();
    return terminal != null && terminal.isTerminal();
  }

  private static void flag(CommandSpec spec, String description, String... names) {
    spec.addOption(OptionSpec.builder(names).description(description).build());
  }

  private static void name(CommandSpec spec, String name, String description) {
    spec.addOption(
        OptionSpec.builder(name)
            .paramLabel("NAME")
            .type(String.class)
            .description(description)
            .build());
  }

  private static ParameterException wrong(ParseResult arguments, String problem) {
    return new ParameterException(arguments.commandSpec().commandLine(), problem);
  }
}
