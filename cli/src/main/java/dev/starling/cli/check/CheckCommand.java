package dev.starling.cli.check;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.DefaultFile;
import dev.starling.cli.Failure;
import dev.starling.cli.KeyCheck;
import dev.starling.cli.feature.CommandFeatures;
import dev.starling.election.Plural;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.OmittedSetting;
import dev.starling.settings.config.RestartKeys;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.assign.AssignReview;
import dev.starling.settings.config.bgp.PasswordFile;
import dev.starling.settings.config.bgp.PeerEntry;
import dev.starling.settings.host.DefaultAddresses;
import dev.starling.settings.host.ProgramAudit;
import dev.starling.settings.host.SecretFile;
import dev.starling.settings.host.SettingsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code starling check}. */
public final class CheckCommand implements Command {
  /** What a key line may have by accident. It counts as part of the key, and so parts hosts. */
  private static final Pattern STRAY =
      Pattern.compile("(?mU)^[ \\t]*+(?!#)([\"'“‘\\h]|.*(\\h#|[\\h&&[^ \\t]][ \\t]*$))");

  private final KeyCheck keyCheck;
  private final DefaultFile defaultFile;

  public CheckCommand(KeyCheck keyCheck, DefaultFile defaultFile) {
    this.defaultFile = defaultFile;
    this.keyCheck = keyCheck;
  }

  @Override
  public String name() {
    return "check";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Check a speaker's settings and its key.")
        .description(
            "Each fault is a line on standard error:",
            "  file:line:column: setting: what is wrong; how to fix it",
            "An interface or a bind address that this host lacks is a warning, not a fault.",
            "With BGP it also prints this node's sessions and routes.")
        .footer(
            "", "Exit codes: 0 good (also with warnings), 1 the file cannot be read, 2 faults.");
    spec.addPositional(
        PositionalParamSpec.builder()
            .paramLabel("FILE")
            .type(String.class)
            .index("0")
            .arity("0..1")
            .description("The settings, as YAML (" + defaultFile.path() + ").")
            .build());
    spec.addOption(
        OptionSpec.builder("-c", "--config")
            .paramLabel("FILE")
            .type(String.class)
            .description("The same as FILE.")
            .build());
    spec.addOption(
        OptionSpec.builder("--as")
            .paramLabel("PATH")
            .type(String.class)
            .description(
                "Test a staged FILE as if it stood at PATH, whose folder counts for relative paths"
                    + " and permissions. The owner and the mode of FILE are not tested. A change"
                    + " from the file at PATH that needs a restart is a warning.")
            .build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    String name = fileName(arguments);
    Path destination = destination(arguments);
    Path place = destination == null ? Path.of(name) : destination;
    String hint =
        destination != null || place.equals(defaultFile.orStaticPod().path())
            ? ""
            : "; for a staged copy, add --as with its final path";
    ConfigFile.Reading reading;
    try {
      reading = SettingsFiles.reading(Path.of(name));
    } catch (IOException e) {
      throw new Failure(
          "cannot read " + name + ": " + SettingsFiles.reason(e) + "; give a YAML file");
    }
    reading.faults().forEach(fault -> console.err().println(fault.text(name)));
    List<String> warnings = new ArrayList<>();
    for (OmittedSetting each : reading.leftOut()) {
      warnings.add(each.path() + ": is left out, because " + each.cause() + "; " + each.remedy());
    }
    String keyFile = reading.keyFile();
    Path key = keyFile == null ? null : SettingsFiles.keyFile(place, keyFile);
    String fault =
        key == null || isGenerated(key, reading.config())
            ? null
            : keyFault(key, reading.kubernetes(), warnings);
    if (fault != null) {
      boolean beside = keyFile != null && !keyFile.startsWith("/") && Files.notExists(key);
      console.err().println(name + ": keyFile: " + fault + (beside ? hint : ""));
    }
    SpeakerSettings config = reading.config();
    List<String> faults = new ArrayList<>();
    if (config != null) {
      Optional.ofNullable(
              destination == null
                  ? ProgramAudit.fault(place, config)
                  : ProgramAudit.faultAtDestination(place, config))
          .ifPresent(each -> faults.add(each + hint));
      faults.addAll(
          review(place, DefaultAddresses.onThisHost(config, /* isSpeaker= */ false), warnings));
      if (destination != null) {
        warnings.addAll(restartWarnings(destination, config));
      }
    }
    faults.forEach(each -> console.err().println(name + ": " + each));
    warnings.forEach(warning -> console.err().println(name + ": warning: " + warning));
    if (config == null || fault != null || !faults.isEmpty()) {
      return ExitCode.USAGE;
    }
    console.out().println(name + ": good: " + summary(config));
    PrimarySummary.onThisHost(config).lines().forEach(console.out()::println);
    CommandFeatures.collect(it -> it.trafficSummary(config)).forEach(console.out()::println);
    ConnectionSummary.lines(config).forEach(console.out()::println);

    AssignSummary.lines(config).forEach(console.out()::println);
    CommandFeatures.collect(it -> it.summary(config)).forEach(console.out()::println);
    RoutingSummary.lines(config).forEach(console.out()::println);
    return ExitCode.OK;
  }

  /** Compares good settings with this host, and returns the faults. */
  private static List<String> review(Path file, SpeakerSettings config, List<String> warnings) {
    HostWarnings.ofThisHost(config).forEach(warning -> warnings.add(warning.text()));
    warnings.addAll(ProgramAudit.warnings(config));
    warnings.addAll(CheckWarnings.about(file, config));
    warnings.addAll(AddressWarnings.about(config));
    warnings.addAll(PrimarySummary.onThisHost(config).warnings());
    warnings.addAll(CommandFeatures.collect(it -> it.warnings(config)));
    warnings.addAll(RoutingWarnings.about(config));
    AssignReview.warnings(config).forEach(warning -> warnings.add(warning.toString()));
    SecretFile.namedBy(file, config).stream()
        .filter(it -> it.kind() != SecretFile.Kind.KEY && it.isExposed())
        .forEach(it -> warnings.add(it.kind().setting() + ": " + it.advice()));
    List<String> faults = new ArrayList<>();
    for (PeerEntry peer : config.bgpSection().peersOf(config.node())) {
      String name = peer.passwordFile();
      PasswordFile found = name == null ? null : password(file, name);
      if (found != null && found.password() == null) {
        faults.add(found.faultOf(peer));
      }
    }
    return faults;
  }

  /** Compares a staged copy with the file that it will replace, as a reload would. */
  private static List<String> restartWarnings(Path destination, SpeakerSettings next) {
    SpeakerSettings live;
    try {
      live = Files.isRegularFile(destination) ? SettingsFiles.reading(destination).config() : null;
    } catch (IOException e) {
      String cause = "cannot read " + destination + ": " + SettingsFiles.reason(e);
      return List.of(cause + "; a change may need a restart");
    }
    List<String> keys =
        live == null
            ? List.of()
            : RestartKeys.between(live, next, live.bgp().enabled() ? live.frr() : null);
    return keys.isEmpty()
        ? List.of()
        : List.of(
            String.join(", ", keys)
                + ": this change needs a restart; a running speaker refuses the file until then");
  }

  private static PasswordFile password(Path settings, String name) {
    Path file = SettingsFiles.keyFile(settings, name);
    try (InputStream in = Files.newInputStream(file)) {
      return PasswordFile.of(name, in.readNBytes(PasswordFile.BYTES_MAX + 1));
    } catch (IOException e) {
      return PasswordFile.unreadable(name, SettingsFiles.reason(e));
    }
  }

  private static @Nullable Path destination(ParseResult arguments) {
    if (!arguments.hasMatchedOption("--as")) {
      return null;
    }
    String text = arguments.matchedOptionValue("--as", "");
    if (text.endsWith("/") || Files.isDirectory(Path.of(text))) {
      throw new ParameterException(
          arguments.commandSpec().commandLine(),
          "--as: '" + text + "' is a folder; give the final path of the file");
    }
    return Path.of(text);
  }

  private String fileName(ParseResult arguments) {
    boolean option = arguments.hasMatchedOption("--config");
    if (option && arguments.hasMatchedPositional(0)) {
      throw new ParameterException(
          arguments.commandSpec().commandLine(), "give either FILE or --config FILE");
    }
    if (option) {
      return arguments.matchedOptionValue("--config", "");
    }
    return arguments.hasMatchedPositional(0)
        ? arguments.matchedPositionalValue(0, "")
        : defaultFile.orStaticPod().require(arguments, "FILE").toString();
  }

  /**
   * What is wrong with the key file.
   *
   * @param single whether all of it is one key, as a Secret is
   */
  private @Nullable String keyFault(Path file, boolean single, List<String> warnings) {
    try {
      String text = SettingsFiles.keyLines(file);
      String fault = keyCheck.faultOf(single ? text.replaceAll("\\s*\\R\\s*", "") : text);
      if (fault == null && STRAY.matcher(text).find()) {
        warnings.add(
            "keyFile: a key has quotes, a comment or a no-break space on its line;"
                + " they count as part of the key, so all hosts must have them or none");
      }
      var key = new SecretFile(SecretFile.Kind.KEY, file);
      if (!single && key.isExposed()) {
        warnings.add("keyFile: " + key.advice());
      }
      return fault == null ? null : file + ": " + fault;
    } catch (IOException e) {
      return "cannot read "
          + file
          + ": "
          + SettingsFiles.reason(e)
          + "; "
          + SettingsFiles.keyAdvice(e instanceof NoSuchFileException);
    }
  }

  /** Whether the key file is missing or empty, and the speakers generate the key. */
  private static boolean isGenerated(Path key, @Nullable SpeakerSettings config) {
    try {
      return config != null
          && config.generatesKey()
          && (Files.notExists(key) || Files.size(key) == 0);
    } catch (IOException _) {
      return false;
    }
  }

  private static String summary(SpeakerSettings config) {
    if (config.kubernetes() != null) {
      return "node " + config.node() + ", peers and services from Kubernetes";
    }
    if (config.voteOnly()) {
      return "node "
          + config.node()
          + ", "
          + Plural.of(config.peers().size(), "peer")
          + ", only votes";
    }
    int ips = config.services().stream().mapToInt(service -> service.ips().size()).sum();
    return "node "
        + config.node()
        + ", "
        + Plural.of(config.peers().size(), "peer")
        + ", "
        + Plural.of(config.services().size(), "service")
        + ", "
        + Plural.of(ips, "IP");
  }
}
