package dev.starling.cli.manual;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** What the generators of completion scripts read from the commands. */
final class Completions {
  private Completions() {}

  /** Returns the fixed values of an option or a parameter of {@code command}. */
  static List<String> values(CommandSpec command, ArgSpec argument) {
    if (command.name().equals("help") && argument.isPositional()) {
      return List.copyOf(command.parent().subcommands().keySet());
    }
    List<String> values = new ArrayList<>();
    if (argument.completionCandidates() != null) {
      argument.completionCandidates().forEach(values::add);
    }
    return values;
  }

  /** Returns the first sentence of a help text, on one line. */
  static String summary(String... lines) {
    return String.join(" ", lines).replaceAll("\\s+", " ").replaceFirst("\\.( .*)?$", "");
  }
}
