package dev.starling.speaker.cli;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.Netlink;
import dev.starling.netfilter.Footprint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling cleanup}. */
final class CleanupCommand implements Command {
  private static final String EXPIRED = "--expired";

  @Override
  public String name() {
    return "cleanup";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Undo the changes that stopped speakers have left on this host.")
        .description(
            "Needs root, and refuses while a speaker runs. Connections that still drain break.");
    spec.addOption(
        OptionSpec.builder(EXPIRED)
            .description("Only remove the services' routes, once all their addresses have expired.")
            .build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    ProcessHandle speaker =
        ProcessHandle.allProcesses().filter(CleanupCommand::isSpeakerHere).findAny().orElse(null);
    if (speaker != null) {
      throw new Failure("a speaker runs as process " + speaker.pid() + "; stop it first");
    }
    HostNetwork host = new Netlink();
    try {
      if (!host.mayChange()) {
        throw new Failure("this process lacks CAP_NET_ADMIN; run it as root");
      }
      List<Footprint> kinds = List.of(Footprint.values());
      if (arguments.hasMatchedOption(EXPIRED)) {
        boolean held = host.addresses().stream().anyMatch(HostNetwork.Address::managed);
        kinds = held ? List.of() : List.of(Footprint.SERVICE_ROUTES);
      }
      Footprint.remove(kinds, null, Set.of(), console.out()::println);
    } catch (IOException e) {
      throw new Failure("cannot change the host's addresses, routes or tables: " + e.getMessage());
    }
    return ExitCode.OK;
  }

  private static boolean isSpeakerHere(ProcessHandle process) {
    Path folder = Path.of("/proc", Long.toString(process.pid()));
    try {
      String line = Files.readString(folder.resolve("cmdline"), StandardCharsets.ISO_8859_1);
      return line.contains("\0dev.starling.speaker.Main\0")
          && line.contains("\0speaker\0")
          && Files.isSameFile(folder.resolve("ns/net"), Path.of("/proc/self/ns/net"));
    } catch (IOException _) {
      // It has ended, or it belongs to a user whom only root may inspect.
      return false;
    }
  }
}
