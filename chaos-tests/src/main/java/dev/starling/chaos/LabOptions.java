package dev.starling.chaos;

import picocli.CommandLine;

/** Reads the options of a lab. The script {@code bin/lab} has their only description. */
public final class LabOptions {
  private LabOptions() {}

  /** Returns the parser of a lab's command, which answers a wrong option with one line. */
  public static CommandLine of(Object command) {
    return new CommandLine(command)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler(
            (e, _) -> {
              System.err.println("bin/lab: " + e.getMessage() + "; see bin/lab --help");
              return CommandLine.ExitCode.USAGE;
            });
  }
}
