package dev.starling.speaker.cli;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.Netlink;
import dev.starling.arpndp.link.NetlinkRoutes;
import dev.starling.arpndp.link.RouteTable;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.BalanceTable;
import dev.starling.netfilter.ConntrackSettings;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.ForwardingTable;
import dev.starling.netfilter.PingTable;
import dev.starling.netfilter.RedrawTable;
import dev.starling.netfilter.ReplyMarks;
import dev.starling.netfilter.ResetGuard;
import dev.starling.netfilter.RoutingRules;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling cleanup}. */
final class CleanupCommand implements Command {

  @Override
  public String name() {
    return "cleanup";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Remove the addresses, routes and nftables tables that stopped speakers have left.")
        .description(
            "Needs root, and refuses while a speaker runs. Connections that still drain break.");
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
      removeRules(console);
      removeRoutes(console);
      for (HostNetwork.Address at : host.addresses()) {
        if (at.managed()) {
          host.remove(
              new HostNetwork.ManagedAddress(
                  at.ip(), at.prefixLength(), at.device(), /* preferred= */ false));
          console.out().println("removed the address " + new ServiceIp(at.ip()).text());
        }
      }
      if (ConntrackSettings.isLoaded()) {
        ResetGuard.removeOf(null);
        Stream.of(
                BalanceTable.removeAll(),
                ForwardingTable.removeAll(),
                RedrawTable.removeAll(),
                ReplyMarks.removeAll(),
                PingTable.removeAll())
            .flatMap(Set::stream)
            .forEach(name -> console.out().println("removed the nftables table " + name));
      }
    } catch (IOException e) {
      throw new Failure("cannot change the host's addresses, routes or tables: " + e.getMessage());
    }
    return ExitCode.OK;
  }

  private static void removeRules(Console console) throws IOException {
    try (var rules = new RoutingRules()) {
      for (Family family : Family.values()) {
        for (RoutingRules.Entry rule : rules.list(family).reversed()) {
          rules.remove(family, rule);
          console.out().println("removed the routing rule " + rule.priority());
        }
      }
    }
  }

  private static void removeRoutes(Console console) throws IOException {
    RouteTable table = new NetlinkRoutes();
    for (boolean ipv6 : List.of(false, true)) {
      for (RouteTable.Entry route : table.list(ipv6)) {
        table.remove(route);
        String to = new ServiceIp(route.to()).text() + "/" + route.prefixLength();
        console.out().println("removed the route to " + to);
      }
    }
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
