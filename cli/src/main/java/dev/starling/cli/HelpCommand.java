package dev.starling.cli;

import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code starling help}. */
final class HelpCommand implements Command {
  @Override
  public String name() {
    return "help";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage().header("Print the list of commands, or the help of one.");
    spec.addPositional(
        PositionalParamSpec.builder()
            .paramLabel("COMMAND")
            .type(String.class)
            .index("0")
            .arity("0..1")
            .description("The command to explain.")
            .build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    CommandLine root = arguments.commandSpec().root().commandLine();
    String name = arguments.matchedPositionalValue(0, "");
    CommandLine topic = name.isEmpty() ? root : root.getSubcommands().get(name);
    if (topic == null) {
      throw new ParameterException(
          root, Typos.unknownCommand(name, root.getSubcommands().keySet()));
    }
    topic.usage(console.out());
    return ExitCode.OK;
  }
}
