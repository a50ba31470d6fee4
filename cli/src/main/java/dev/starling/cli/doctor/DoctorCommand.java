package dev.starling.cli.doctor;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.DefaultFile;
import dev.starling.cli.StatusAddresses;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.client.SpeakerOption;
import dev.starling.cli.doctor.rules.DoctorReport;
import dev.starling.cli.doctor.rules.Finding;
import dev.starling.cli.status.Table;
import dev.starling.settings.host.SettingsFiles;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling doctor}. */
public final class DoctorCommand implements Command {
  private static final int ONLY_WARNINGS = 4;

  private final DefaultFile defaultFile;
  private final SpeakerOption speaker;

  /** The command, which reads {@code defaultFile} unless it is given another. */
  public DoctorCommand(DefaultFile defaultFile) {
    this.defaultFile = defaultFile;
    speaker = new SpeakerOption(defaultFile);
  }

  @Override
  public String name() {
    return "doctor";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Check this host and its peers, and say how to fix what is wrong.")
        .description(
            "Run it as root, or in the speaker's Pod. It changes nothing, and works without a",
            "running speaker where it can. A check that cannot run says 'skipped' and why.")
        .footer(
            "",
            "Exit codes: 0 no failure, 1 neither settings nor a speaker, 2 bad arguments,",
            "3 a failure, 4 only warnings (with --strict).");
    speaker.describe(spec);
    spec.addOption(
        OptionSpec.builder("--strict").description("Exit with 4 if there is a warning.").build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    boolean named = arguments.hasMatchedOption("--config");
    Path file =
        named
            ? Path.of(arguments.<String>matchedOptionValue("--config", ""))
            : defaultFile.orStaticPod().path();
    // No fallback to the default port, where another speaker of this host may answer.
    SpeakerClient client =
        arguments.hasMatchedOption("--address")
            ? speaker.client(arguments, console)
            : new SpeakerClient(StatusAddresses.of(file, _ -> {}).subList(0, 1), _ -> {});
    Consultation consultation = new Consultation(file, client, SettingsFiles.surroundings().node());
    DoctorReport report = consultation.report(named);
    if (SpeakerOption.wantsJson(arguments)) {
      console.out().println(report.json());
    } else {
      print(report, consultation.advice(), console.out());
    }
    if (report.count(Finding.Level.FAILURE) > 0) {
      return SpeakerOption.BAD_FINDING;
    }
    boolean strict = arguments.matchedOptionValue("--strict", false);
    return strict && report.count(Finding.Level.WARNING) > 0 ? ONLY_WARNINGS : ExitCode.OK;
  }

  static void print(DoctorReport report, String advice, PrintWriter out) {
    for (Finding finding : report.findings()) {
      String level = finding.level().word();
      boolean bad = finding.isBad();
      line(
          out,
          bad ? level.toUpperCase(Locale.ROOT) : level,
          finding.check().word(),
          finding.message());
      if (bad) {
        line(out, "", "  remedy", finding.remedy());
      }
      if (!finding.command().isEmpty()) {
        line(out, "", "  run", finding.command());
      }
    }
    out.println();
    out.println(
        Arrays.stream(Finding.Level.values())
            .map(level -> level.word() + " " + report.count(level))
            .collect(Collectors.joining(", ", Table.shown(report.node()) + ": ", "")));
    if (!advice.isEmpty()) {
      out.println(printable(advice));
    }
  }

  private static void line(PrintWriter out, String level, String check, String text) {
    out.printf("%-8s %-13s %s%n", level, check, printable(text));
  }

  private static String printable(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
  }
}
