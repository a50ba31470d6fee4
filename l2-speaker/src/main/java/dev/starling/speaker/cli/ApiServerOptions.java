package dev.starling.speaker.cli;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.config.CommandValues;
import dev.starling.speaker.config.ConfigFile;
import dev.starling.speaker.config.ConfigResult;
import dev.starling.speaker.config.Fault;
import dev.starling.speaker.config.Surroundings;
import dev.starling.speaker.manifest.ApiServerSettings;
import dev.starling.speaker.manifest.ApiServerSettings.ClientCertificate;
import dev.starling.speaker.manifest.ApiServerSettings.Ingress;
import dev.starling.speaker.manifest.ApiServerSettings.Peer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The options of {@code starling manifest} that go into the settings file. */
final class ApiServerOptions {
  private static final String IP = "--ip";
  private static final String PEERS = "--peers";
  private static final String API_PORT = "--api-port";
  private static final String CLIENT_CERT = "--client-cert";
  private static final String CLIENT_KEY = "--client-key";
  private static final String INGRESS_IP = "--ingress-ip";
  private static final String INGRESS_CHECK = "--ingress-check";

  static final List<String> NAMES =
      List.of(IP, PEERS, API_PORT, CLIENT_CERT, CLIENT_KEY, INGRESS_IP, INGRESS_CHECK);

  private static final Pattern SEPARATORS = Pattern.compile("[,\\s\\h]+");
  private static final int DEFAULT_API_PORT = 6443;
  private static final int PORT_MAX = 65_535;

  private final ParseResult arguments;
  private final Set<String> used = new HashSet<>();

  ApiServerOptions(ParseResult arguments) {
    this.arguments = arguments;
  }

  static void describe(CommandSpec spec) {
    spec.addOption(list(IP, "IP", "The address of the API server; may be repeated."));
    spec.addOption(list(PEERS, "NODE=IP", "All control-plane nodes, with commas between them."));
    spec.addOption(
        OptionSpec.builder(API_PORT)
            .paramLabel("PORT")
            .type(int.class)
            .description("The port of the API server (" + DEFAULT_API_PORT + ").")
            .build());
    spec.addOption(
        single(CLIENT_CERT, "FILE", "A client certificate, where /readyz needs one (k3s, RKE2)."));
    spec.addOption(single(CLIENT_KEY, "FILE", "Its private key."));
    spec.addOption(list(INGRESS_IP, "IP", "An address for an ingress controller on these nodes."));
    spec.addOption(
        single(INGRESS_CHECK, "URL|PORT", "Its health, such as http://127.0.0.1:10254/healthz."));
  }

  static OptionSpec single(String name, String label, String description) {
    return OptionSpec.builder(name)
        .paramLabel(label)
        .type(String.class)
        .description(description)
        .build();
  }

  private static OptionSpec list(String name, String label, String description) {
    return OptionSpec.builder(name)
        .paramLabel(label)
        .type(List.class)
        .auxiliaryTypes(String.class)
        .description(description)
        .build();
  }

  /** Returns the text of a settings file that the speaker accepts. */
  String settings() {
    if (!arguments.hasMatchedOption(IP) || !arguments.hasMatchedOption(PEERS)) {
      throw wrong("the settings need --ip IP and --peers NODE=IP,NODE=IP,...");
    }
    int port = arguments.matchedOptionValue(API_PORT, DEFAULT_API_PORT);
    if (port < 1 || port > PORT_MAX) {
      throw wrong(API_PORT + ": " + port + " is no port; give 1 to " + PORT_MAX);
    }
    List<Peer> peers = peers();
    String text =
        new ApiServerSettings(
                peers,
                addresses(IP),
                port,
                hasPair(CLIENT_CERT, CLIENT_KEY)
                    ? new ClientCertificate(value(CLIENT_CERT), value(CLIENT_KEY))
                    : null,
                hasPair(INGRESS_IP, INGRESS_CHECK)
                    ? new Ingress(addresses(INGRESS_IP), value(INGRESS_CHECK))
                    : null)
            .text();
    if (ConfigFile.parse(text, Surroundings.named(peers.getFirst().name()))
        instanceof ConfigResult.Bad(List<Fault> faults)) {
      Fault first = faults.getFirst();
      throw wrong(optionOf(first.path()) + ": " + first.problem() + "; " + first.remedy());
    }
    return text;
  }

  /** Fails if one of {@code options} is given. */
  void refuse(List<String> options, String why) {
    for (String option : options) {
      if (arguments.hasMatchedOption(option)) {
        throw wrong(option + " " + why);
      }
    }
  }

  ParameterException wrong(String problem) {
    return new ParameterException(arguments.commandSpec().commandLine(), problem);
  }

  private static String optionOf(String path) {
    if (path.startsWith("services[0]")) {
      return path.endsWith("certFile") ? CLIENT_CERT : path.endsWith("keyFile") ? CLIENT_KEY : IP;
    }
    if (path.startsWith("services[1]")) {
      return path.contains("checks") ? INGRESS_CHECK : INGRESS_IP;
    }
    return PEERS;
  }

  private List<Peer> peers() {
    List<Peer> peers = new ArrayList<>();
    for (String word : words(PEERS)) {
      int at = word.indexOf('=');
      if (at < 1 || at == word.length() - 1) {
        throw wrong(PEERS + ": '" + word + "' is not NODE=IP, such as cp1=192.0.2.11");
      }
      String name = word.substring(0, at);
      if (!name.matches("[a-z0-9]([a-z0-9.-]*[a-z0-9])?")) {
        throw wrong(PEERS + ": '" + name + "' is no Kubernetes node name; those are in lower case");
      }
      requireNew(PEERS, name);
      peers.add(new Peer(name, address(PEERS, word.substring(at + 1))));
    }
    return peers;
  }

  private List<ServiceIp> addresses(String option) {
    return words(option).stream().map(word -> address(option, word)).toList();
  }

  private ServiceIp address(String option, String word) {
    Consumer<String> refusal =
        problem -> {
          // The remedy of the settings file names a setting that is another port here.
          throw wrong(option + ": " + problem.replace(", and the port as the setting port", ""));
        };
    ServiceIp ip = Objects.requireNonNull(CommandValues.address(word, refusal));
    requireNew(option, "the address " + ip);
    return ip;
  }

  private void requireNew(String option, String what) {
    if (!used.add(what)) {
      throw wrong(option + ": " + what + " is given twice; each node and each IP needs its own");
    }
  }

  private List<String> words(String option) {
    List<String> given = arguments.matchedOptionValue(option, List.of());
    List<String> words =
        given.stream().flatMap(SEPARATORS::splitAsStream).filter(w -> !w.isEmpty()).toList();
    if (words.isEmpty()) {
      throw wrong(option + ": an empty value");
    }
    return words;
  }

  private String value(String option) {
    String value = arguments.matchedOptionValue(option, "").strip();
    if (value.isEmpty() || value.chars().anyMatch(Character::isISOControl)) {
      throw wrong(option + (value.isEmpty() ? ": an empty value" : ": a control character"));
    }
    return value;
  }

  private boolean hasPair(String one, String other) {
    boolean given = arguments.hasMatchedOption(one);
    if (given != arguments.hasMatchedOption(other)) {
      throw wrong(given ? one + " needs " + other : other + " needs " + one);
    }
    return given;
  }
}
