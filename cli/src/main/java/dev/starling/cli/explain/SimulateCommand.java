package dev.starling.cli.explain;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.client.SpeakerOption;
import dev.starling.cli.feature.CommandFeatures;
import dev.starling.cli.status.FeatureOutput;
import dev.starling.cli.status.Table;
import dev.starling.status.cluster.Forecast;
import dev.starling.status.cluster.Simulation;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling simulate}. */
public final class SimulateCommand implements Command {
  private static final int ROWS_ALL = Simulation.LIMIT_MAX;

  private final SpeakerOption speaker;

  public SimulateCommand(SpeakerOption speaker) {
    this.speaker = speaker;
  }

  @Override
  public String name() {
    return "simulate";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Show which IPs would move, and which would be lost, if nodes failed.")
        .description(
            "Runs the election of a running speaker on a copy of its state. Changes nothing.")
        .footer(
            "",
            "Exit codes: 0 no IP would be lost, 1 no speaker answers, 2 bad arguments, 3 an IP would be lost.");
    spec.addOption(
        OptionSpec.builder("--down")
            .paramLabel("NODE")
            .type(List.class)
            .auxiliaryTypes(String.class)
            .splitRegex(",")
            .arity("1..*")
            .required(true)
            .description("The nodes that fail, such as n2,n3.")
            .build());
    spec.addOption(
        OptionSpec.builder("--drain")
            .description("The nodes are drained instead, and still count for the quorum.")
            .build());
    spec.addOption(
        OptionSpec.builder("--all")
            .description(
                "List up to "
                    + ROWS_ALL
                    + " IPs of each kind, as --json does, instead of "
                    + FeatureOutput.FORECAST_ROWS
                    + ".")
            .build());
    speaker.describe(spec);
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    boolean json = SpeakerOption.wantsJson(arguments);
    String down = String.join(",", arguments.<List<String>>matchedOptionValue("--down", List.of()));
    SpeakerClient client = speaker.client(arguments, console);
    byte[] body =
        client.get(
            "/api/simulate?down="
                + SpeakerClient.encoded(down)
                + "&drain="
                + arguments.matchedOptionValue("--drain", false)
                + "&limit="
                + (json || arguments.matchedOptionValue("--all", false)
                    ? ROWS_ALL
                    : FeatureOutput.FORECAST_ROWS));
    Forecast result = client.read(body, Forecast.class);
    if (result.down().isEmpty()) {
      throw new Failure(client.address() + " answers, but is not a speaker");
    }
    if (json) {
      console.out().println(new String(body, StandardCharsets.UTF_8).strip());
    } else {
      print(result, console.out());
    }
    return result.lostCount() == 0 ? ExitCode.OK : SpeakerOption.BAD_FINDING;
  }

  private static void print(Forecast result, PrintWriter out) {
    String nodes = String.join(", ", result.down());
    out.println(
        Table.shown(
            (result.drain() ? "With " + nodes + " drained: " : "Without " + nodes + ": ")
                + counts(result)
                + "."));
    if (!result.drain()) {
      out.println(
          "Nodes left: "
              + result.members()
              + " of "
              + result.expected()
              + (result.quorum() ? ", a quorum." : ", no quorum."));
    }
    rows(
        out,
        new Table("LOST", "SERVICE", "FROM", "WHY"),
        result.lost(),
        result.lostCount(),
        ip -> why(ip.reason()));
    rows(
        out,
        new Table("MOVES", "SERVICE", "FROM", "TO"),
        result.moves(),
        result.moveCount(),
        Forecast.Change::to);
    CommandFeatures.outputs().forEach(it -> it.printForecast(result, out));
    List<Forecast.Owner> changed =
        result.owners().stream().filter(node -> node.before() != node.after()).toList();
    if (!changed.isEmpty()) {
      Table owners = new Table("NODE", "IPS NOW", "IPS THEN");
      changed.forEach(node -> owners.row(node.node(), "" + node.before(), "" + node.after()));
      out.println();
      owners.print(out);
    }
    List<String> notes = result.notes();
    if (!notes.isEmpty()) {
      out.println();
      notes.forEach(note -> out.println(Table.shown(note)));
    }
  }

  private static String counts(Forecast result) {
    long lost = result.lostCount();
    String text =
        (lost == 0 ? "no IP" : lost == 1 ? "1 IP" : lost + " IPs")
            + " would be lost, "
            + result.moveCount()
            + " would move";
    if (result.fewerRoutesCount() > 0) {
      text += ", " + result.fewerRoutesCount() + " would have fewer routes";
    }
    text += ", " + result.unchangedCount() + " would stay";
    text +=
        CommandFeatures.outputs().stream()
            .map(it -> it.headline(result))
            .filter(Objects::nonNull)
            .map(it -> "; " + it)
            .collect(Collectors.joining());
    long unannounced = result.unannouncedCount();
    return unannounced == 0
        ? text
        : text
            + "; "
            + unannounced
            + (unannounced == 1 ? " is" : " are")
            + " not announced even now";
  }

  private static void rows(
      PrintWriter out,
      Table table,
      List<Forecast.Change> ips,
      long count,
      Function<Forecast.Change, String> last) {
    if (ips.isEmpty()) {
      return;
    }
    ips.forEach(
        ip ->
            table.row(
                ip.ip(), ip.service(), Objects.requireNonNullElse(ip.from(), "-"), last.apply(ip)));
    out.println();
    table.print(out);
    if (count > ips.size()) {
      out.println(
          "and " + (count - ips.size()) + " more" + (ips.size() < ROWS_ALL ? "; see --all" : ""));
    }
  }

  /** Returns the sentence for the code by which a simulation loses an IP. */
  public static String why(String reason) {
    return switch (reason) {
      case "NO_CANDIDATE" -> "no other node may own it; see 'starling why IP'";
      case "NO_MAJORITY" -> "a primary, or the policy unique, needs a quorum";
      case Simulation.CANNOT_SERVE -> "the next owner cannot serve it; see 'starling status'";
      case "NO_FIT_STANDBY" -> "no standby is fit to be promoted; see 'starling status'";
      case "NO_ROUTE" -> "no other node announces it to a router";
      default -> reason;
    };
  }
}
