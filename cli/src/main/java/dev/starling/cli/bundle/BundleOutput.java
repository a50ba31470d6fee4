package dev.starling.cli.bundle;

import dev.starling.cli.Console;
import dev.starling.cli.OutputFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The option {@code --output} of both bundle commands. */
public final class BundleOutput {
  private BundleOutput() {}

  /** Adds the header, the option and the exit codes to the help. */
  public static void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Collect what a bug report needs into one text file, without secrets.")
        .footer("", "Exit codes: 0 written, even with gaps, 1 not written, 2 bad arguments.");
    spec.addOption(
        OptionSpec.builder("-o", "--output")
            .paramLabel("FILE")
            .type(String.class)
            .description(
                "A new file (starling-bundle-NAME-TIME.txt), or - for standard output (in a read-only folder).")
            .build());
  }

  /** Collects and writes a bundle. {@code name} becomes a part of the default file's name. */
  public static int write(
      String name, Supplier<Bundle> collector, ParseResult arguments, Console console) {
    String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    String usual = "starling-bundle-" + name.replaceAll("[^\\w.-]", "_") + "-" + time + ".txt";
    // A container's folder is read-only, and a file there would be out of reach anyway.
    String output =
        arguments.matchedOptionValue("--output", Files.isWritable(Path.of(".")) ? usual : "-");
    if (output.equals("-")) {
      console.out().print(collector.get().text());
      return ExitCode.OK;
    }

    Bundle bundle = collector.get();
    OutputFile.create(output, bundle.text());
    bundle.gaps().forEach(gap -> console.err().println("not collected: " + gap));
    console.out().println(output);
    return ExitCode.OK;
  }
}
