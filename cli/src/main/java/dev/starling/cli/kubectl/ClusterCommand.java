package dev.starling.cli.kubectl;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** A command of the plugin: an action with the options that choose the cluster and the speaker. */
record ClusterCommand(String kubectl, Action action) implements Command {
  /** The part that differs between the commands. */
  interface Action {
    String name();

    void describe(CommandSpec spec);

    int run(SpeakerSearch search, ParseResult arguments, Console console);
  }

  @Override
  public String name() {
    return action.name();
  }

  @Override
  public void describe(CommandSpec spec) {
    action.describe(spec);
    ClusterOptions.describe(spec);
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    try {
      return action.run(ClusterOptions.search(kubectl, arguments, console), arguments, console);
    } catch (Kubectl.Forbidden e) {
      throw new Failure(String.valueOf(e.getMessage()));
    }
  }
}
