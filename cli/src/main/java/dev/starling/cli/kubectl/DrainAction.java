package dev.starling.cli.kubectl;

import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.drain.DrainOptions;
import dev.starling.cli.drain.DrainProcedure;
import dev.starling.cli.drain.DrainRequest;
import dev.starling.cli.status.Table;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.NodeReport;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code kubectl starling drain} and {@code undrain}, which set and remove a Node annotation. */
record DrainAction(boolean drain) implements ClusterCommand.Action {
  private static final String SETTING = NodeReport.Settings.DRAIN_ANNOTATION;
  private static final String PERMISSION = "get and patch nodes";

  /** Both become arguments of kubectl, and must not pass for options. */
  private static final Pattern NODE = Pattern.compile("[a-z0-9][a-z0-9.-]*");

  private static final Pattern ANNOTATION = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]*");

  @Override
  public String name() {
    return drain ? "drain" : "undrain";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header(
            drain
                ? "Move a node's IPs to the other nodes, and wait until that is done."
                : "Put a drained node back in service, and wait for its IPs to return.")
        .description(
            (drain ? "Sets" : "Removes") + " the Node annotation that " + SETTING + " names.")
        .footer(
            "",
            "Exit codes: 0 done, 1 could not ask or annotate, 2 bad arguments,",
            drain
                ? "3 an IP would be lost, or the move did not finish."
                : "3 the move did not finish, 4 still drained for another reason.");
    spec.addPositional(
        PositionalParamSpec.builder()
            .paramLabel("NODE")
            .type(String.class)
            .arity("1")
            .required(true)
            .description("The name of the Node.")
            .build());
    DrainOptions.describe(spec, drain);
    spec.addOption(OptionSpec.builder("--json").description("Print JSON for programs.").build());
  }

  @Override
  public int run(SpeakerSearch search, ParseResult arguments, Console console) {
    String node = arguments.matchedPositionalValue(0, "").replaceFirst("^nodes?/", "");
    if (!NODE.matcher(node).matches()) {
      throw wrong(arguments, "'" + Table.shown(node) + "' is not the name of a Node");
    }
    DrainRequest request = DrainOptions.request(arguments, node, "DRAIN_ANNOTATION", drain);
    Consumer<String> warning = ClusterOptions.warning(arguments, console);
    try (Tunnel tunnel = Tunnel.open(search, 0, warning)) {
      SpeakerClient client = new SpeakerClient(List.of(tunnel.address()), warning);
      return ForwardAction.through(
          tunnel,
          () -> {
            List<ClusterStatus.Node> nodes =
                client.get("/api/cluster", ClusterStatus.class).nodes();
            if (nodes.stream().noneMatch(each -> each.name().equals(node))) {
              throw wrong(arguments, "the speakers know no node " + node);
            }
            String annotation = annotation(nodes, node);
            var flags =
                new AnnotationFlags(
                    call -> search.kubectl().run(call, PERMISSION),
                    node,
                    nodes.stream()
                        .map(ClusterStatus.Node::name)
                        .filter(NODE.asMatchPredicate())
                        .toList(),
                    System::nanoTime);
            return new DrainProcedure(client, request)
                .takingTurns(flags)
                .run(() -> annotate(search.kubectl(), node, annotation), console);
          });
    }
  }

  /** Each speaker reads its own Node. One that is down will start with its peers' settings. */
  private static String annotation(List<ClusterStatus.Node> nodes, String node) {
    List<ClusterStatus.Node> reporting =
        nodes.stream().filter(each -> each.report() != null).toList();
    ClusterStatus.Node source =
        reporting.stream()
            .filter(each -> each.name().equals(node))
            .findFirst()
            .or(() -> reporting.stream().findFirst())
            .orElseThrow(() -> new Failure("no speaker has reported its settings; try again"));
    String annotation = source.reported().settings().values().getOrDefault(SETTING, "");
    if (!ANNOTATION.matcher(annotation).matches()) {
      throw new Failure(
          "the speaker on "
              + Table.shown(source.name())
              + " has no "
              + SETTING
              + "; set it to starling.dev/drain in the settings, and restart the speakers");
    }
    return annotation;
  }

  private void annotate(Kubectl kubectl, String node, String annotation) {
    String change = annotation + (drain ? "=true" : "-");
    kubectl.run(List.of("annotate", "node", node, change, "--overwrite"), PERMISSION);
  }

  private static ParameterException wrong(ParseResult arguments, String problem) {
    return new ParameterException(arguments.commandSpec().commandLine(), problem);
  }
}
