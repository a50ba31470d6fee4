package dev.starling.cli;

import dev.starling.membership.KeyText;
import java.security.SecureRandom;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling keygen}. */
final class KeygenCommand implements Command {

  @Override
  public String name() {
    return "keygen";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Make a new key for a cluster.")
        .description("32 random bytes, as base64url, on one line.")
        .footer("", "Example: starling keygen -o /etc/starling/key");
    spec.addOption(
        OptionSpec.builder("-o", "--output")
            .paramLabel("FILE")
            .type(String.class)
            .description("A new file, which only its owner can read (standard output).")
            .build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    if (arguments.hasMatchedOption("--output")) {
      OutputFile.create(arguments.matchedOptionValue("--output", ""), newKey() + "\n");
    } else {
      console.out().println(newKey());
    }
    return ExitCode.OK;
  }

  static String newKey() {
    return KeyText.generate(new SecureRandom()).text();
  }
}
