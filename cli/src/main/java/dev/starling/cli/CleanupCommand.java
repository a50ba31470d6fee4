package dev.starling.cli;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.Netlink;
import dev.starling.netfilter.footprint.Footprint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling cleanup}. */
final class CleanupCommand implements Command {
  private static final String EXPIRED = "--expired";
  private static final String UNIT = "--unit";
  private static final long POLL_NANOS = 250_000_000;

  private final SpeakerProcess speaker;

  CleanupCommand(SpeakerProcess speaker) {
    this.speaker = speaker;
  }

  @Override
  public String name() {
    return "cleanup";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Undo the changes that stopped speakers have left on this host.")
        .description(
            "Needs root, and refuses while a speaker runs. Connections that still drain break.",
            "During a restart grace it waits until the IPs have moved. It runs the",
            "onRelease commands that a dead speaker owes, and confirms a demotion to the peers.");
    spec.addOption(
        OptionSpec.builder(EXPIRED)
            .description("Only remove the services' routes, once all their addresses have expired.")
            .build());
    spec.addOption(
        OptionSpec.builder(UNIT)
            .paramLabel("NAME")
            .type(String.class)
            .description(
                "For ExecStopPost: like --expired, but also run onRelease if systemd starts no"
                    + " other speaker, or none has started within the grace.")
            .build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    String unit = arguments.matchedOptionValue(UNIT, "");
    boolean followed = unit.isEmpty() || UnitRestart.follows(unit, System.getenv(), console);
    if (!unit.isEmpty()) {
      // A speaker of another cluster must not prevent this. It has its own record, and locks it.
      release(followed);
    }
    requireNoSpeaker();
    HostNetwork host = new Netlink();
    try {
      if (!host.mayChange()) {
        throw new Failure("this process lacks CAP_NET_ADMIN; run it as root");
      }
      List<Footprint> kinds = List.of(Footprint.values());
      if (!unit.isEmpty() || arguments.hasMatchedOption(EXPIRED)) {
        boolean held = host.addresses().stream().anyMatch(HostNetwork.Address::managed);
        kinds = held && followed ? List.of() : Footprint.boundToAddresses();
      } else {
        awaitEndOfGrace(host, console);
        release(/* followed= */ false);
      }
      Footprint.remove(kinds, null, Set.of(), console.out()::println);
    } catch (IOException e) {
      throw new Failure("cannot change the host's addresses, routes or tables: " + e.getMessage());
    }
    return ExitCode.OK;
  }

  private void release(boolean followed) {
    try {
      speaker.releaseAbandoned(stateFolder(), followed);
    } catch (IOException e) {
      throw new Failure("cannot look for owed onRelease commands in " + stateFolder() + ": " + e);
    }
  }

  private static Path stateFolder() {
    return Path.of(System.getenv().getOrDefault("STARLING_STATE_DIR", "/var/lib/starling"));
  }

  private static void requireNoSpeaker() {
    ProcessHandle speaker =
        SpeakerProcesses.all().filter(SpeakerProcesses::sharesNetwork).findAny().orElse(null);
    if (speaker != null) {
      throw new Failure("a speaker runs as process " + speaker.pid() + "; stop it first");
    }
  }

  /** Without its addresses, the host would drop the clients that its peers still send to it. */
  private static void awaitEndOfGrace(HostNetwork host, Console console) throws IOException {
    Path state = stateFolder();
    Duration rest = RunningGrace.remaining(state, host.addresses(), System.nanoTime());
    if (rest.isPositive()) {
      console.out().println("waiting " + rest.toSeconds() + " s for the end of the restart grace");
      console.out().flush();
    }
    // The wait also ends when the addresses expire.
    while (RunningGrace.remaining(state, host.addresses(), System.nanoTime()).isPositive()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    requireNoSpeaker();
  }
}
