package dev.starling.cli;

import dev.starling.election.ServiceIp;
import dev.starling.kube.pod.manifest.ApiServerRouters;
import dev.starling.kube.pod.manifest.ApiServerRouters.Session;
import dev.starling.kube.pod.manifest.ApiServerSettings;
import dev.starling.kube.pod.manifest.ApiServerSettings.ClientCertificate;
import dev.starling.kube.pod.manifest.ApiServerSettings.Ingress;
import dev.starling.kube.pod.manifest.ApiServerSettings.Peer;
import dev.starling.settings.config.CommandValues;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Fault;
import dev.starling.settings.config.Surroundings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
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
  private static final String BGP_PEER = "--bgp-peer";
  private static final String BGP_AS = "--bgp-as";
  private static final String BGP_PEER_AS = "--bgp-peer-as";
  private static final String BGP_PASSWORD_FILE = "--bgp-password-file";
  private static final String BFD = "--bfd";
  private static final String ALSO_L2 = "--also-l2";
  private static final String KEEP_CONNECTIONS = "--keep-connections";
  private static final String BALANCE = "--balance";

  static final List<String> NAMES =
      List.of(
          IP,
          PEERS,
          API_PORT,
          CLIENT_CERT,
          CLIENT_KEY,
          INGRESS_IP,
          INGRESS_CHECK,
          BGP_PEER,
          BGP_AS,
          BGP_PEER_AS,
          BGP_PASSWORD_FILE,
          BFD,
          ALSO_L2,
          KEEP_CONNECTIONS,
          BALANCE);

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
        single(
            INGRESS_CHECK, "URL|PORT", "Its health URL, such as http://127.0.0.1:10254/healthz."));
    spec.addOption(list(BGP_PEER, "[NODE=]IP", "Announce by BGP to this router; may be repeated."));
    spec.addOption(single(BGP_AS, "AS", "The AS number of the nodes."));
    spec.addOption(single(BGP_PEER_AS, "AS", "The routers' AS number, or internal or external."));
    spec.addOption(single(BGP_PASSWORD_FILE, "FILE", "The file with the sessions' password."));
    spec.addOption(OptionSpec.builder(BFD).description("Run BFD with the routers.").build());
    spec.addOption(
        OptionSpec.builder(ALSO_L2).description("Announce on layer 2 as well as by BGP.").build());
    spec.addOption(
        OptionSpec.builder(KEEP_CONNECTIONS)
            .description("Drain open connections when an IP moves, and reset those of a dead node.")
            .build());
    spec.addOption(
        OptionSpec.builder(BALANCE)
            .description("Divide the API server's connections among all ready nodes on layer 2.")
            .build());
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
      throw wrong(API_PORT + ": " + port + " is not a port; give 1 to " + PORT_MAX);
    }
    List<Peer> peers = peers();
    if (arguments.hasMatchedOption(BGP_PEER) && !arguments.hasMatchedOption(ALSO_L2)) {
      refuse(
          List.of(BALANCE),
          "needs " + ALSO_L2 + " with BGP; the routers already divide the connections by ECMP");
    }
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
                    : null,
                routers(peers),
                arguments.matchedOptionValue(KEEP_CONNECTIONS, false))
            .text(arguments.matchedOptionValue(BALANCE, false));
    List<Fault> faults =
        ConfigFile.read(text, Surroundings.named(peers.getFirst().name())).faults();
    if (!faults.isEmpty()) {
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
    if (path.startsWith("bgp.") || path.endsWith(".announce")) {
      return switch (path.substring(path.lastIndexOf('.') + 1)) {
        case "localAs" -> BGP_AS;
        case "as" -> BGP_PEER_AS;
        case "passwordFile" -> BGP_PASSWORD_FILE;
        default -> BGP_PEER;
      };
    }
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
        throw wrong(PEERS + ": '" + name + "' is not a Kubernetes node name; use lower case");
      }
      requireNew(PEERS, name);
      peers.add(new Peer(name, address(PEERS, word.substring(at + 1))));
    }
    return peers;
  }

  private @Nullable ApiServerRouters routers(List<Peer> peers) {
    if (!hasPair(BGP_PEER, BGP_AS) || !hasPair(BGP_PEER, BGP_PEER_AS)) {
      refuse(List.of(BGP_PEER_AS, BGP_PASSWORD_FILE, BFD, ALSO_L2), "needs " + BGP_PEER);
      return null;
    }
    List<Session> sessions = words(BGP_PEER).stream().map(word -> session(word, peers)).toList();
    for (Peer peer : peers) {
      if (sessions.stream()
          .noneMatch(each -> each.node() == null || peer.name().equals(each.node()))) {
        throw wrong(BGP_PEER + ": " + peer.name() + " has no router; add " + peer.name() + "=IP");
      }
    }
    return new ApiServerRouters(
        value(BGP_AS),
        value(BGP_PEER_AS),
        sessions,
        arguments.hasMatchedOption(BGP_PASSWORD_FILE) ? value(BGP_PASSWORD_FILE) : null,
        arguments.matchedOptionValue(BFD, false),
        arguments.matchedOptionValue(ALSO_L2, false));
  }

  private Session session(String word, List<Peer> peers) {
    // kube-vip's form, ADDRESS:AS:PASSWORD:MULTIHOP, is not shown.
    if (word.matches("([^=]*=)?([0-9.]+\\.[0-9]+|\\[.*]):.*")) {
      throw wrong(
          BGP_PEER
              + ": give the address alone, and the rest as "
              + BGP_PEER_AS
              + " and "
              + BGP_PASSWORD_FILE);
    }
    int at = word.indexOf('=');
    String node = at < 0 ? null : word.substring(0, at);
    if (node != null && peers.stream().noneMatch(peer -> peer.name().equals(node))) {
      throw wrong(BGP_PEER + ": '" + node + "' is not a node in " + PEERS + "; give IP or NODE=IP");
    }
    return new Session(node, parse(BGP_PEER, word.substring(at + 1)));
  }

  private List<ServiceIp> addresses(String option) {
    return words(option).stream().map(word -> address(option, word)).toList();
  }

  private ServiceIp address(String option, String word) {
    ServiceIp ip = parse(option, word);
    requireNew(option, "the address " + ip);
    return ip;
  }

  private ServiceIp parse(String option, String word) {
    Consumer<String> refusal =
        problem -> {
          // The remedy of the settings file names a setting that is another port here.
          throw wrong(option + ": " + problem.replace(", and the port as the setting port", ""));
        };
    return Objects.requireNonNull(CommandValues.address(word, refusal));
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
