package dev.starling.cli.manual;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import java.util.List;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code starling completion}. The scripts start no JVM, so a key press has no delay. */
public final class CompletionCommand implements Command {
  private final Supplier<CommandLine> plugin;

  /** {@code plugin} returns the commands of {@code kubectl starling}. */
  public CompletionCommand(Supplier<CommandLine> plugin) {
    this.plugin = plugin;
  }

  @Override
  public String name() {
    return "completion";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Print a script that completes commands and options.")
        .description("The .deb and the RPM install all three.")
        .footer(
            "",
            "bash:    add 'source <(starling completion bash)' to ~/.bashrc.",
            "zsh:     save the script as _starling in a folder of $fpath.",
            "kubectl: save it as an executable kubectl_complete-starling in a folder of $PATH.",
            "         kubectl 1.26 or later then completes the plugin in each shell.");
    spec.addPositional(
        PositionalParamSpec.builder()
            .paramLabel("KIND")
            .type(String.class)
            .index("0")
            .arity("1")
            .required(true)
            .completionCandidates(List.of("bash", "zsh", "kubectl"))
            .description("bash, zsh or kubectl.")
            .build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    CommandSpec root = arguments.commandSpec().root();
    String kind = arguments.matchedPositionalValue(0, "");
    String script =
        switch (kind) {
          // bash-completion sources the file, so it has no interpreter line.
          case "bash" ->
              AutoComplete.bash("starling", root.commandLine()).replaceFirst("^#!.*\n", "");
          case "zsh" -> ZshCompletion.of(root);
          case "kubectl" -> KubectlCompletion.of(plugin.get().getCommandSpec());
          default ->
              throw new ParameterException(
                  arguments.commandSpec().commandLine(),
                  "no completion for '" + kind + "'; give bash, zsh or kubectl");
        };
    console.out().print(script);
    return ExitCode.OK;
  }
}
