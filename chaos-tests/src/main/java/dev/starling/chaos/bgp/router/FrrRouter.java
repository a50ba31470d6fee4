package dev.starling.chaos.bgp.router;

import dev.starling.chaos.bgp.router.Neighbor.Option;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** FRR as the router: zebra, bfdd and bgpd. A new configuration restarts them. */
final class FrrRouter extends Router {
  static final Path PROGRAMS = Path.of("/usr/lib/frr");

  private static final ObjectMapper JSON = new ObjectMapper();

  FrrRouter(Namespace namespace, Path folder) {
    super(namespace, folder);
  }

  @Override
  public void configure(String text) {
    stop();
    giveFolderTo("frr");
    write("empty.conf", "");
    write("vtysh.conf", "");
    start("zebra");
    start("bfdd", "--bfdctl", file("bfdd.sock").toString());
    start("bgpd");
    vtysh("-f", write("router.conf", text).toString());
  }

  @Override
  public String ask(String command) {
    return vtysh("-c", command);
  }

  @Override
  public List<BgpPath> paths(String prefix) {
    String command =
        "show bgp %s unicast %s"
            .formatted(RouterSetup.familyOf(prefix), KernelTable.canonical(prefix));
    return json(command).path("paths").valueStream().map(FrrRouter::path).toList();
  }

  @Override
  public boolean isEstablished(String address) {
    return neighbor(address).path("bgpState").asString().equals("Established");
  }

  @Override
  public int timesEstablished(String address) {
    return neighbor(address).path("connectionsEstablished").asInt();
  }

  @Override
  public boolean isBfdUp(String address) {
    return json("show bfd peers")
        .valueStream()
        .filter(peer -> peer.path("peer").asString().equals(address))
        .anyMatch(peer -> peer.path("status").asString().equals("up"));
  }

  @Override
  String text(RouterSetup setup) {
    if (!setup.statics().isEmpty()) {
      throw new IllegalArgumentException("FRR 8.4 has no static routes with BFD; use BIRD");
    }
    return """
        bgp route-map delay-timer 1
        bfd
         profile lab
          receive-interval %1$s
          transmit-interval %1$s
         exit
        exit
        route-map ALL permit 1
         set ipv6 next-hop prefer-global
        exit
        route-map NOTHING deny 1
        exit
        router bgp %2$s
         bgp router-id %3$s
         no bgp default ipv4-unicast
        %4$s"""
        .formatted(
            setup.bfdMillis(),
            setup.as(),
            setup.routerId(),
            setup.neighbors().stream().map(FrrRouter::session).collect(Collectors.joining()));
  }

  private static String session(Neighbor neighbor) {
    String line = " neighbor " + neighbor.address() + " %s\n";
    StringBuilder text = new StringBuilder(line.formatted("remote-as " + neighbor.as()));
    text.append(line.formatted(neighbor.has(Option.ACTIVE) ? "timers connect 1" : "passive"));
    text.append(neighbor.has(Option.MULTIHOP) ? line.formatted("ebgp-multihop") : "");
    text.append(neighbor.has(Option.BFD) ? line.formatted("bfd profile lab") : "");
    text.append(neighbor.has(Option.GRACEFUL_RESTART) ? line.formatted("graceful-restart") : "");
    if (neighbor.password() != null) {
      text.append(line.formatted("password " + neighbor.password()));
    }
    for (String family : RouterSetup.FAMILIES) {
      if (neighbor.carries(family)) {
        text.append(" address-family ").append(family).append(" unicast\n");
        Stream.of("activate", "route-map ALL in", "route-map NOTHING out")
            .forEach(words -> text.append(line.formatted(words)));
        text.append(" exit-address-family\n");
      }
    }
    return text.toString();
  }

  private static BgpPath path(JsonNode path) {
    Set<String> communities =
        Stream.of("community", "largeCommunity")
            .flatMap(
                name -> Arrays.stream(path.path(name).path("string").asString().split(" ", -1)))
            .filter(word -> !word.isEmpty())
            .collect(Collectors.toUnmodifiableSet());
    return new BgpPath(
        path.path("nexthops").path(0).path("ip").asString(),
        path.path("aspath").path("string").asString().replace("Local", ""),
        path.has("metric") ? path.get("metric").asLong() : null,
        path.has("locPrf") ? path.get("locPrf").asLong() : null,
        communities);
  }

  private JsonNode neighbor(String address) {
    return json("show bgp neighbors " + address).path(address);
  }

  private JsonNode json(String command) {
    String answer = ask(command + " json");
    try {
      return JSON.readTree(answer);
    } catch (JacksonException e) {
      throw new LabException("FRR answered " + command + " with " + answer, e);
    }
  }

  private String vtysh(String option, String value) {
    String folder = file("").toString();
    return Command.run(
        List.of("vtysh", "--vty_socket", folder, "--config_dir", folder, option, value));
  }

  private void start(String daemon, String... more) {
    List<String> words = new ArrayList<>(List.of(PROGRAMS.resolve(daemon).toString()));
    words.addAll(List.of("--vty_socket", file("").toString(), "-P", "0", "--log", "stdout"));
    words.addAll(List.of("-i", file(daemon + ".pid").toString(), "-z", file("zserv").toString()));
    words.addAll(List.of("-f", file("empty.conf").toString()));
    words.addAll(List.of(more));
    launch(words, file(daemon + ".vty"));
  }
}
