package dev.starling.cli.drain;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import dev.starling.cli.client.ControlOption;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.control.ControlReply;
import dev.starling.status.control.ControlRequest;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling drain} and {@code starling undrain}, for the speaker on this host. */
public final class DrainCommand implements Command {
  private final boolean drain;

  /** Creates {@code drain}, or else {@code undrain}. */
  public DrainCommand(boolean drain) {
    this.drain = drain;
  }

  @Override
  public String name() {
    return drain ? "drain" : "undrain";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header(
            drain
                ? "Move this node's IPs and routes to other nodes, and wait for the move."
                : "End a drain of this node, and wait until its IPs have returned.")
        .description(
            drain
                ? "Needs root. The drain lasts until 'starling undrain', also across restarts."
                    + " Exit code 3: an IP would be lost, a command has failed, or the move did not finish."
                : "Needs root. Exit code 3: the move did not finish. Exit code 4: the settings or"
                    + " the Node still drain this node.");
    DrainOptions.describe(spec, drain);
    ControlOption.describe(spec);
    spec.addOption(OptionSpec.builder("--json").description("Print JSON for programs.").build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    // A bad argument is reported also where no speaker runs.
    var _ = DrainOptions.timeout(arguments);
    var _ = DrainOptions.connectionWait(arguments);
    var _ = DrainOptions.isStrict(arguments);
    ControlReply.Speaker speaker = ControlOption.send(arguments, ControlRequest.IDENTIFY, "");
    DrainRequest request =
        DrainOptions.request(arguments, speaker.node(), ControlRequest.REASON, drain);
    Runnable change = () -> setDrain(drain, arguments, console);
    SpeakerClient client;
    try {
      client = clientOf(speaker);
    } catch (Failure e) {
      // A broken HTTP port must not keep a node drained, or in service against --force.
      if (drain && !request.force()) {
        throw new Failure("cannot check the drain, so it needs --force: " + e.getMessage());
      }
      change.run();
      throw new Failure("the change is made, but the move cannot be watched: " + e.getMessage());
    }
    return new DrainProcedure(client, request)
        .takingTurns(new SpeakerFlags(arguments))
        .run(change, () -> setDrain(/* drained= */ false, arguments, console), console);
  }

  private static void setDrain(boolean drained, ParseResult arguments, Console console) {
    ControlRequest request = drained ? ControlRequest.DRAIN : ControlRequest.UNDRAIN;
    ControlOption.warnIfUnstored(ControlOption.ask(arguments, request, ""), console);
  }

  /* The speaker may have lost its HTTP port to the speaker of another cluster. */
  static SpeakerClient clientOf(ControlReply.Speaker speaker) {
    String host = speaker.httpAddress();
    if (host.matches("[0:.]*")) {
      host = "127.0.0.1";
    }
    String address = (host.contains(":") ? "[" + host + "]" : host) + ":" + speaker.httpPort();
    var client = new SpeakerClient(List.of(address), _ -> {});
    ClusterStatus found;
    try {
      found = client.get("/api/cluster", ClusterStatus.class);
    } catch (Failure _) {
      throw new Failure("the speaker does not answer at " + address + "; see its log");
    }
    if (!found.node().equals(speaker.node()) || !found.cluster().equals(speaker.cluster())) {
      throw new Failure("another speaker answers at " + address + "; give each its own http.port");
    }
    return client;
  }
}
