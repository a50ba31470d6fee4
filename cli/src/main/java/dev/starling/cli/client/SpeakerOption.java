package dev.starling.cli.client;

import dev.starling.cli.Console;
import dev.starling.cli.DefaultFile;
import dev.starling.cli.Failure;
import dev.starling.cli.StatusAddresses;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.host.SettingsFiles;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The options {@code --config}, {@code --address} and {@code --json}, for asking a speaker. */
public final class SpeakerOption {
  /** The exit code of a command that has worked, and has found something wrong. */
  public static final int BAD_FINDING = 3;

  private final DefaultFile defaultFile;

  /** Without an option, the speaker is that of {@code defaultFile}. */
  public SpeakerOption(DefaultFile defaultFile) {
    this.defaultFile = defaultFile;
  }

  /** Adds the options to a command. */
  public void describe(CommandSpec spec) {
    spec.addOption(
        OptionSpec.builder("-c", "--config")
            .paramLabel("FILE")
            .type(String.class)
            .description("The speaker's settings (" + defaultFile.path() + ").")
            .build());
    spec.addOption(
        OptionSpec.builder("-a", "--address")
            .paramLabel("HOST:PORT")
            .type(String.class)
            .description(
                "The speaker's http.address and http.port (those of the settings, else "
                    + StatusAddresses.DEFAULT
                    + ").")
            .build());
    spec.addOption(OptionSpec.builder("--json").description("Print JSON for programs.").build());
  }

  /** Whether the command line has {@code --json}. */
  public static boolean wantsJson(ParseResult arguments) {
    return arguments.matchedOptionValue("--json", false);
  }

  /** Returns a client of the speaker that the command line means. */
  public SpeakerClient client(ParseResult arguments, Console console) {
    String name = arguments.commandSpec().qualifiedName();
    Consumer<String> warning = text -> console.err().println(name + ": " + text);
    List<String> addresses;
    if (arguments.hasMatchedOption("--address")) {
      addresses = List.of(checked(arguments, arguments.matchedOptionValue("--address", "")));
    } else if (arguments.hasMatchedOption("--config")) {
      addresses = List.of(addressIn(arguments, arguments.matchedOptionValue("--config", "")));
    } else {
      addresses = StatusAddresses.of(defaultFile.orStaticPod().path(), warning);
    }
    return new SpeakerClient(addresses, warning);
  }

  /** Has no fallback to the default port, where another speaker of this host may answer. */
  private static String addressIn(ParseResult arguments, String file) {
    SpeakerSettings config;
    try {
      config = SettingsFiles.reading(Path.of(file)).config();
    } catch (IOException e) {
      throw new Failure("cannot read " + file + ": " + SettingsFiles.reason(e));
    }
    if (config == null) {
      throw new ParameterException(
          arguments.commandSpec().commandLine(),
          "--config: " + file + " has faults; 'starling check' lists them");
    }
    return StatusAddresses.text(config.http().address());
  }

  private static String checked(ParseResult arguments, String address) {
    try {
      URI uri = new URI("http://" + address + "/");
      if (uri.getHost() != null && uri.getPort() > 0 && uri.getPort() <= 65_535) {
        return address;
      }
    } catch (URISyntaxException _) {
      // Reported below, as the same mistake.
    }
    throw new ParameterException(
        arguments.commandSpec().commandLine(),
        "--address: '" + address + "' is not HOST:PORT ([HOST]:PORT for IPv6)");
  }
}
