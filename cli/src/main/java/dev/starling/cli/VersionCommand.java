package dev.starling.cli;

import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling version}. */
final class VersionCommand implements Command {
  @Override
  public String name() {
    return "version";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage().header("Print the version, and the commit that was built.");
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    arguments.commandSpec().commandLine().printVersionHelp(console.out());
    return ExitCode.OK;
  }
}
