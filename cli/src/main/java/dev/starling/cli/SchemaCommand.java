package dev.starling.cli;

import dev.starling.settings.config.SettingsSchema;
import dev.starling.status.json.Json;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling schema}. */
final class SchemaCommand implements Command {
  @Override
  public String name() {
    return "schema";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Print a JSON Schema of the settings, for editors.")
        .description(
            "It has the keys and the forms of their values. 'starling check' also tests the",
            "ranges of durations, and the rules that involve several settings.")
        .footer(
            "",
            "The packages install it. For the YAML language server, start the settings with:",
            "  # yaml-language-server: $schema=/usr/share/starling/starling.schema.json");
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    console.out().println(Json.indented(SettingsSchema.create()));
    return ExitCode.OK;
  }
}
