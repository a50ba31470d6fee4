package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.bgp.SettingCase.Trait;
import dev.starling.chaos.bgp.router.Client;
import dev.starling.chaos.bgp.router.KernelTable;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.observe.Application;
import dev.starling.frr.vty.Vty;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs all cases of bgp-setting-cases.yaml at once against FRR as the router. n1 has FRR 8.4, and
 * n2 has FRR 10. Each route must serve a client, and no session may be reset afterwards.
 */
@Tag("bgp")
@Tag("long")
class EverySettingIT extends BgpCase {
  /** Longer than the shortest hold time, and than a loop of resets. */
  private static final int STAY_MILLIS = 5_000;

  private static final String ROUTER =
      """
      router bgp 65000
       bgp router-id 10.77.0.254
       no bgp default ipv4-unicast
       no bgp ebgp-requires-policy
       address-family ipv4
        network 10.79.0.0/24
       exit-address-family
       address-family ipv6
        network fd79::/64
       exit-address-family
      exit
      """;

  private static final String FIREWALL =
      """
      add table inet lab
      add chain inet lab prerouting { type filter hook prerouting priority 0; }
      add chain inet lab output { type filter hook output priority 0; }
      """;

  private Set<Trait> traits = Set.of();
  private List<SettingCase> cases = List.of();
  private List<SettingCase> blocked = List.of();
  private List<String> faults = List.of();

  @Test
  void externalRoutesStayWhereZebraCannotRun() throws IOException {
    check(Trait.BOTH_FAMILIES, Trait.ZEBRA_BLOCKED);
  }

  @Test
  void internalRoutesStay() throws IOException {
    check(Trait.INTERNAL);
  }

  @Test
  void externalRoutesStay() throws IOException {
    check(Trait.BOTH_FAMILIES);
  }

  @Test
  void internalRoutesOfBothFamiliesStay() throws IOException {
    check(Trait.INTERNAL, Trait.BOTH_FAMILIES);
  }

  @Test
  void internalRoutesStayWhereZebraCannotRun() throws IOException {
    check(Trait.INTERNAL, Trait.BOTH_FAMILIES, Trait.ZEBRA_BLOCKED);
  }

  private void check(Trait... chosen) throws IOException {
    traits = Set.of(chosen);
    cases =
        Stream.of(1, 2)
            .flatMap(host -> SettingCase.all(host).stream())
            .filter(each -> each.fits(traits))
            .toList();
    blocked =
        cases.stream()
            .filter(
                each ->
                    traits.contains(Trait.ZEBRA_BLOCKED)
                        && each.lines("needsZebra").contains(each.node()))
            .toList();
    build(2, Router::frr, List.of());
    startLab();
    Patience.await("every case", BgpLab.LIMIT, this::isComplete, () -> String.join("\n", faults));

    Map<String, Long> before = resets();
    long since = System.nanoTime();
    Patience.pause(STAY_MILLIS);
    assertThat(resets()).containsExactlyInAnyOrderEntriesOf(before);
    KernelTable table = lab.router().table();
    assertThat(table.prefixes())
        .allSatisfy(each -> assertThat(table.changes(each, since)).isEmpty());
    for (SettingCase each : casesOf("n2")) {
      for (String ip : each.ips()) {
        assertThat(lab.client().requests(ip, Application.PORT, 30))
            .as("%s, %s", each.name(), ip)
            .doesNotContainKey(Client.FAILED)
            .hasSize(announcers(each));
      }
    }
    assertStatus("n1", "8.");
    assertStatus("n2", "10.");
  }

  private void startLab() throws IOException {
    long as = traits.contains(Trait.INTERNAL) ? BgpLab.ROUTER_AS : BgpLab.NODE_AS;
    Namespace router = lab.router().namespace();
    router.ip(join(cases, each -> each.routerNetwork(lab.network().node(each.node()))));
    List<String> rules =
        cases.stream().flatMap(each -> each.lines("nft").stream()).distinct().toList();
    Command.run(
        router.command(List.of("nft", "-f", "-")),
        FIREWALL + join(rules, rule -> "add rule inet lab " + rule + "\n"));
    speakers = new StarlingSpeakers(lab);
    speakers.configure("detection: {timeout: 2s}\n");
    for (String node : lab.nodes()) {
      lab.network().node(node).ip(join(casesOf(node), SettingCase::nodeNetwork));
      if (traits.contains(Trait.ZEBRA_BLOCKED)) {
        lab.network().node(node).ip("route add blackhole 203.0.113.0/24 proto bgp\n");
      }
      ObjectNode file = SettingCase.JSON.createObjectNode();
      casesOf(node).forEach(each -> each.addTo(file));
      String text =
          "bgp: %s\nservices: %s\n"
              .formatted(file.get("bgp"), file.get("services"))
              .replace("\"$AS\"", Long.toString(as))
              .replace("$PROGRAMS", node.equals("n1") ? "/usr/lib/frr" : Needs.frr10().toString());
      Files.writeString(speakers.files().configuration(node), text, StandardOpenOption.APPEND);
    }
    cases = cases.stream().filter(each -> !blocked.contains(each)).toList();
    lab.router().configure(ROUTER + join(cases, each -> each.routerText(as)));
    speakers.startAll();
    speakers.awaitGroup(lab.nodes());
  }

  /** Compares the router's view with each case. */
  private boolean isComplete() {
    Patience.pause(500);
    faults = new ArrayList<>();
    JsonNode neighbors = ask("show bgp neighbors json");
    JsonNode bfd = ask("show bfd peers json");
    for (SettingCase each : cases) {
      JsonNode neighbor = neighbors.path(each.nodeAddress());
      // FRR 8.4 restarts BFD when BGP first comes up, which may reset that once.
      if (neighbor.path("bgpTimerUpMsec").asLong() < 2_000) {
        faults.add(
            each
                + " has no lasting session: "
                + neighbor.path("lastResetDueTo")
                + neighbor.path("lastNotificationReason"));
      } else {
        expect(each, each.lines("neighbor"), neighbor);
      }
      if (each.hasBfd()) {
        expect(each, List.of("status:up,uptime:[1-9]"), find(bfd, each.nodeAddress()));
        expect(each, each.lines("bfd"), find(bfd, each.nodeAddress()));
      }
    }
    if (faults.isEmpty()) {
      comparePaths();
      lab.nodes().forEach(this::compareEchoes);
    }
    return faults.isEmpty();
  }

  private void comparePaths() {
    for (SettingCase each : casesOf("n2")) {
      for (String ip : each.ips()) {
        JsonNode route =
            ask("show bgp ipv%s unicast %s json".formatted(ip.contains(":") ? 6 : 4, ip));
        if (route.path("paths").size() != announcers(each)
            || route.path("paths").valueStream().map(path -> path.path("metric")).distinct().count()
                > 1) {
          faults.add(each.name() + " lacks equal paths to " + ip + ": " + route);
        }
        for (JsonNode path : route.path("paths")) {
          expect(each, List.of("valid:true"), path);
          expect(each, each.lines("path"), ((ObjectNode) path).set("prefix", route.get("prefix")));
        }
      }
    }
  }

  /** Only the node sees its echoes. */
  private void compareEchoes(String node) {
    JsonNode counters =
        ask(lab.folder().resolve(node + "/run/mine"), "show bfd peers counters json");
    for (SettingCase each : casesOf(node)) {
      if (each.spec().path("profile").has("echo") && !each.spec().has("far")) {
        boolean sent = each.spec().has("ipv6") || !traits.contains(Trait.ZEBRA_BLOCKED);
        String pattern = sent ? "echo-packet-input:[1-9]" : "echo-packet-output:0";
        expect(
            each,
            List.of(each.spec().has("problem") ? "session-down:[1-9]" : pattern),
            find(counters, each.routerAddress()));
      }
    }
  }

  private void expect(SettingCase each, List<String> patterns, JsonNode seen) {
    String text = seen.toString().replace("\"", "");
    patterns.stream()
        .filter(pattern -> !Pattern.compile(pattern).matcher(text).find())
        .forEach(pattern -> faults.add(each + " lacks " + pattern + " in " + text));
  }

  private Map<String, Long> resets() {
    JsonNode neighbors = ask("show bgp neighbors json");
    JsonNode bfd = ask("show bfd peers counters json");
    return cases.stream()
        .collect(
            Collectors.toMap(
                SettingCase::toString,
                each ->
                    neighbors.path(each.nodeAddress()).required("connectionsDropped").asLong()
                        + find(bfd, each.nodeAddress()).path("session-down").asLong()));
  }

  private void assertStatus(String node, String version) throws IOException {
    JsonNode status = SettingCase.JSON.readTree(Ledger.page(lab.network().node(node), "/status"));
    assertThat(status.at("/bgp/daemons/0/version").asString()).startsWith(version);
    List<String> expected = new ArrayList<>();
    casesOf(node).forEach(each -> expected.addAll(each.spec().findValuesAsString("problem")));
    if (traits.contains(Trait.ZEBRA_BLOCKED)) {
      expected.add("frr_daemon_missing");
      blocked.stream()
          .filter(each -> each.node().equals(node))
          .forEach(_ -> expected.add("bgp_session_down"));
      assertThat(status.path("problems").findValuesAsString("message"))
          .filteredOn(message -> message.contains("BGP session"))
          .isNotEmpty()
          .allMatch(message -> message.contains("needs zebra"));
    }
    assertThat(status.required("problems").findValuesAsString("cause"))
        .as("%s", status.path("problems"))
        .filteredOn(cause -> cause.matches("(bgp|bfd|frr|fast|routes)_.*"))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  private int announcers(SettingCase each) {
    return each.spec().path("service").has("ownerOnly")
        ? 1
        : (int) cases.stream().filter(other -> other.number() == each.number()).count();
  }

  private List<SettingCase> casesOf(String node) {
    return cases.stream().filter(each -> each.node().equals(node)).toList();
  }

  private static JsonNode find(JsonNode sessions, String peer) {
    return sessions
        .valueStream()
        .filter(
            each ->
                Stream.of("peer", "interface")
                    .anyMatch(key -> each.path(key).asString().equals(peer)))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private JsonNode ask(String command) {
    return ask(lab.folder().resolve("router"), command);
  }

  private static JsonNode ask(Path sockets, String command) {
    Path socket = sockets.resolve(command.startsWith("show bfd") ? "bfdd.vty" : "bgpd.vty");
    try (Vty vty = Vty.connect(socket, BgpLab.LIMIT)) {
      return SettingCase.JSON.readTree(vty.send(List.of("enable", command)).getLast().text());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static <T> String join(List<T> parts, Function<T, String> text) {
    return parts.stream().map(text).collect(Collectors.joining());
  }
}
