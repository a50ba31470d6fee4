package dev.starling.chaos.bgp.router;

import dev.starling.chaos.bgp.router.Neighbor.Option;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** BIRD 2 as the router. */
final class BirdRouter extends Router {
  static final Path PROGRAM = Path.of("/usr/sbin/bird");

  /** BIRD counts no sessions, so {@link #timesEstablished} reads their states from the log. */
  private static final String LOGGING = "log stderr all;\ndebug protocols { states, events };\n";

  private static final Pattern COMMUNITY = Pattern.compile("\\(([0-9, ]+)\\)");

  BirdRouter(Namespace namespace, Path folder) {
    super(namespace, folder);
  }

  @Override
  public void configure(String text) {
    String file = write("bird.conf", LOGGING + text).toString();
    Command.run(List.of(PROGRAM.toString(), "-p", "-c", file));
    if (!isRunning()) {
      Path socket = file("bird.ctl");
      launch(List.of(PROGRAM.toString(), "-f", "-c", file, "-s", socket.toString()), socket);
      return;
    }
    String answer = ask("configure");
    if (!answer.contains("Reconfigur")) {
      throw new LabException("BIRD refused its configuration: " + answer);
    }
  }

  @Override
  public String ask(String command) {
    return Command.run(List.of(PROGRAM + "c", "-s", file("bird.ctl").toString(), command));
  }

  @Override
  public List<BgpPath> paths(String prefix) {
    // Asked for a prefix that it lacks, birdc would fail.
    String routes = ask("show route all where net = " + KernelTable.canonical(prefix));
    return Arrays.stream(routes.split("Type: BGP", -1)).skip(1).map(BirdRouter::path).toList();
  }

  @Override
  public boolean isEstablished(String address) {
    return protocol(address)
        .flatMap(text -> field(text, "BGP state"))
        .orElse("")
        .equals("Established");
  }

  @Override
  public int timesEstablished(String address) {
    String name = protocol(address).map(text -> text.split("\\s", 2)[0]).orElse("?");
    String line = " " + name + ": BGP session established";
    return (int) readLog().lines().filter(each -> each.endsWith(line)).count();
  }

  @Override
  public boolean isBfdUp(String address) {
    return ask("show bfd sessions")
        .lines()
        .map(line -> line.split("\\s+", -1))
        .anyMatch(words -> words.length > 2 && words[2].equals("Up") && same(words[0], address));
  }

  @Override
  String text(RouterSetup setup) {
    StringBuilder text = new StringBuilder();
    text.append(
        """
        router id %1$s;
        protocol device {}
        protocol direct { ipv4; ipv6; }
        protocol kernel { ipv4 { export where source != RTS_DEVICE; }; merge paths on; learn; }
        protocol kernel { ipv6 { export where source != RTS_DEVICE; }; merge paths on; learn; }
        protocol bfd {
          interface "*" { interval %2$s ms; multiplier 3; };
          multihop { interval %2$s ms; multiplier 3; };
        }
        """
            .formatted(setup.routerId(), setup.bfdMillis()));
    setup.neighbors().forEach(neighbor -> text.append(session(setup.as(), neighbor)));
    for (RouterSetup.Static route : setup.statics()) {
      String hops =
          route.nextHops().stream().map(" via %s bfd"::formatted).collect(Collectors.joining());
      text.append(
          "protocol static { %s; route %s%s; }\n"
              .formatted(
                  RouterSetup.familyOf(route.prefix()),
                  KernelTable.canonical(route.prefix()),
                  hops));
    }
    return text.toString();
  }

  private static String session(long as, Neighbor neighbor) {
    StringBuilder text = new StringBuilder("protocol bgp peer_");
    text.append(neighbor.address().replaceAll("\\W", "_"));
    // By default BIRD refuses a neighbor for a minute after an error.
    text.append(" {\n  error wait time 0, 0; connect delay time 1; connect retry time 1;\n");
    text.append(
        "  local as %s; neighbor %s as %s;\n".formatted(as, neighbor.address(), neighbor.as()));
    text.append(neighbor.has(Option.MULTIHOP) ? "  multihop;\n" : "  direct;\n");
    text.append(neighbor.has(Option.ACTIVE) ? "" : "  passive;\n");
    String bfd = neighbor.has(Option.GRACEFUL_RESTART) ? "graceful" : "on";
    text.append(neighbor.has(Option.BFD) ? "  bfd " + bfd + ";\n" : "");
    text.append(neighbor.has(Option.GRACEFUL_RESTART) ? "  graceful restart on;\n" : "");
    // As in the manual. Otherwise an expired hold timer starts a graceful restart.
    text.append("  long lived graceful restart off;\n");
    if (neighbor.password() != null) {
      text.append("  password \"%s\";\n".formatted(neighbor.password()));
    }
    for (String family : RouterSetup.FAMILIES) {
      if (neighbor.carries(family)) {
        boolean extended = family.equals("ipv4") && neighbor.carries("ipv6");
        text.append(
            "  %s { import all; export none;%s };\n"
                .formatted(family, extended ? " extended next hop on;" : ""));
      }
    }
    return text.append("}\n").toString();
  }

  /** Returns the paragraph of {@code show protocols all} about a neighbor. */
  private Optional<String> protocol(String address) {
    return Arrays.stream(ask("show protocols all").split("\n(?=\\S)", -1))
        .filter(
            text -> field(text, "Neighbor address").filter(its -> same(its, address)).isPresent())
        .findFirst();
  }

  private static BgpPath path(String text) {
    Set<String> communities =
        Stream.of("BGP.community", "BGP.large_community")
            .flatMap(name -> field(text, name).stream())
            .flatMap(list -> COMMUNITY.matcher(list).results())
            .map(match -> match.group(1).replaceAll(", ?", ":"))
            .collect(Collectors.toUnmodifiableSet());
    return new BgpPath(
        field(text, "BGP.next_hop").orElse("").split(" ", 2)[0],
        field(text, "BGP.as_path").orElse(""),
        field(text, "BGP.med").map(Long::valueOf).orElse(null),
        field(text, "BGP.local_pref").map(Long::valueOf).orElse(null),
        communities);
  }

  private static Optional<String> field(String text, String name) {
    return text.lines()
        .map(String::strip)
        .filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1).strip())
        .findFirst();
  }

  private static boolean same(String one, String other) {
    return InetAddress.ofLiteral(one.split("%", 2)[0])
        .equals(InetAddress.ofLiteral(other.split("%", 2)[0]));
  }
}
