package dev.starling.cli.bundle;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.DefaultFile;
import dev.starling.cli.Failure;
import dev.starling.cli.StatusAddresses;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.client.SpeakerOption;
import dev.starling.settings.host.SettingsFiles;
import dev.starling.status.cluster.IpPage;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntBiFunction;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling bundle}. */
public final class BundleCommand implements Command {
  private static final Duration LIMIT = Duration.ofSeconds(45);

  /** The status lists every IP, and a larger one may not fit into a Pod's memory. */
  private static final int IPS_MAX = 2_000;

  private final DefaultFile defaultFile;
  private final SpeakerOption speaker;
  private final ToIntBiFunction<Console, String[]> starling;

  /** {@code starling} runs another command in this process, and returns its exit code. */
  public BundleCommand(DefaultFile defaultFile, ToIntBiFunction<Console, String[]> starling) {
    this.defaultFile = defaultFile;
    this.starling = starling;
    speaker = new SpeakerOption(defaultFile);
  }

  @Override
  public String name() {
    return "bundle";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .description(
            "It has the versions, the settings, the status, the doctor's findings, the log, the",
            "links and Starling's rules, and lists what it could not collect. Run it as root.",
            "It changes nothing, needs no running speaker, and collects for at most 45 s.");
    BundleOutput.describe(spec);
    speaker.describe(spec);
    spec.remove(spec.findOption("--json"));
    spec.addOption(
        OptionSpec.builder("--log")
            .paramLabel("FILE")
            .type(String.class)
            .description("The speaker's log (the journal of starling.service).")
            .build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    String usual = defaultFile.orStaticPod().path().toString();
    Path file = Path.of(arguments.matchedOptionValue("--config", usual));
    String address;
    if (arguments.hasMatchedOption("--address")) {
      address = speaker.client(arguments, console).address();
    } else {
      // A pipe would block this read, which has no deadline.
      boolean readable = Files.isRegularFile(file);
      address = readable ? StatusAddresses.of(file, _ -> {}).getFirst() : StatusAddresses.DEFAULT;
    }
    Redactor redactor = new Redactor();
    List<BundleSection> parts = parts(file, address, arguments, redactor);
    String node = SettingsFiles.surroundings().node();
    return BundleOutput.write(
        node, () -> Bundle.collect(parts, redactor, LIMIT), arguments, console);
  }

  private List<BundleSection> parts(
      Path file, String address, ParseResult arguments, Redactor redactor) {
    String at = "--address=" + address;
    List<BundleSection> parts = new ArrayList<>();
    parts.add(BundleSection.text("versions", () -> output("version") + HostParts.system()));
    parts.add(
        new BundleSection(
            "settings", BundleSection.Form.SETTINGS, () -> SettingsPart.ofFile(file, redactor)));
    parts.add(BundleSection.text("status", () -> status(address)));
    parts.add(
        BundleSection.text(
            "doctor",
            () ->
                arguments.hasMatchedOption("--config")
                    ? output("doctor", at, "--config=" + file)
                    : output("doctor", at)));
    String log = arguments.matchedOptionValue("--log", "");
    // The plugin reads a Pod's log itself.
    if (!log.isEmpty() || System.getenv("KUBERNETES_SERVICE_HOST") == null) {
      parts.add(
          new BundleSection(
              "log",
              BundleSection.Form.LOG,
              () -> log.isEmpty() ? HostParts.journal() : HostParts.tail(Path.of(log))));
    }
    parts.add(BundleSection.text("links", HostParts::links));
    parts.add(BundleSection.text("changes to the host", HostParts::changes));
    parts.add(BundleSection.text("routes", HostParts::routes));
    parts.add(BundleSection.text("nftables", HostParts::tables));
    parts.add(
        new BundleSection("cluster", BundleSection.Form.JSON, () -> get(address, "/api/cluster")));
    parts.add(
        new BundleSection(
            "first IPs", BundleSection.Form.JSON, () -> get(address, "/api/ips?limit=100")));
    parts.add(BundleSection.text("metrics", () -> metrics(address)));
    return parts;
  }

  private String status(String address) {
    SpeakerClient client = client(address);
    byte[] page = client.getIfServed("/api/ips?limit=1");
    if (page != null && client.read(page, IpPage.class).total() > IPS_MAX) {
      throw new Failure("the speaker has more than " + IPS_MAX + " IPs");
    }
    return output("status", "--all", "--address=" + address);
  }

  /** Leaves out the help texts. */
  private static String metrics(String address) {
    return get(address, "/metrics").replaceAll("(?m)^#.*\n", "");
  }

  private static String get(String address, String route) {
    return new String(client(address).get(route), StandardCharsets.UTF_8);
  }

  private static SpeakerClient client(String address) {
    return new SpeakerClient(List.of(address), _ -> {});
  }

  /** A bad finding has its own exit code, so only the lack of output is a failure. */
  private String output(String... words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    var _ = starling.applyAsInt(new Console(new PrintWriter(out), new PrintWriter(err)), words);
    if (out.toString().isEmpty()) {
      throw new Failure(err.toString());
    }
    return out.toString() + err;
  }
}
