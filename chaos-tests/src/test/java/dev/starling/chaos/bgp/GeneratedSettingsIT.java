package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.bgp.router.Client;
import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.bgp.router.RouterSetup;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.nodes.SpeakerSettings;
import dev.starling.chaos.observe.Application;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the settings of {@code starling manifest} with BGP. No API server ever exists. */
@Tag("bgp")
@Tag("long")
class GeneratedSettingsIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String API = "198.51.100.10";
  private static final String INGRESS = "198.51.100.20";
  private static final Plan PLAN = new Plan(List.of("n1", "n2"), "192.0.2.1", "2001:db8::1");
  private static final String FIRST = Plan.ipv4Of("n1");
  private static final String SECOND = Plan.ipv4Of("n2");

  private Path home;
  private Remains remains;
  private Network network;
  private SpeakerFiles files;
  private Router router;

  /* The speakers' addresses are on lo, as in a routed fabric. */
  @BeforeEach
  void buildTheLab() {
    home = Needs.routers();
    String prefix = "stl" + ProcessHandle.current().pid();
    remains = Remains.of(home, prefix);
    network = Network.build(prefix, PLAN);
    files = new SpeakerFiles(remains.folder(), PLAN, SpeakerSettings.standard(PLAN));
    String lines =
        "address add 10.80.0.%d/32 dev lo\nroute add 10.80.0.0/24 via %s\nroute add default via %s\n";
    network.node("n1").ip(lines.formatted(1, SECOND, Plan.CLIENT_IPV4));
    network.node("n2").ip(lines.formatted(2, FIRST, Plan.CLIENT_IPV4));
    router = Router.bird(network.client(), remains.folder().resolve("router"));
    giveTheRouter("first");
  }

  @AfterEach
  void removeTheLab() {
    if (router != null) {
      router.close();
    }
    if (remains != null) {
      remains.close();
    }
  }

  @Test
  void theFirstNodeAnnouncesAloneAndYieldsToAHealthyOne() throws IOException {
    String settings = generate("n1=10.80.0.1,n2=10.80.0.2");
    Client client = Client.behind(router, network.node("user"));
    start("n1", settings);
    router.table().await(API, Set.of(FIRST), LIMIT);
    router.table().await(INGRESS, Set.of(FIRST), LIMIT);
    awaitAddress("n1", API, true);

    try (var _ = new Application(network.node("n2"), "n2", List.of())) {
      start("n2", settings);
      router.table().await(INGRESS, Set.of(SECOND), LIMIT);
      router.table().await(API, Set.of(FIRST, SECOND), LIMIT);
      assertThat(client.requests(INGRESS, Application.PORT, 8)).containsOnlyKeys("n2");
      awaitAddress("n1", INGRESS, false);
    }
  }

  @Test
  void aSingleNodeGetsBgpAndANewPasswordWithoutARestart() throws IOException {
    String settings = generate("n1=10.80.0.1");
    String withoutBgp = settings.substring(0, settings.indexOf("bgp:"));
    Speaker speaker = start("n1", settings);
    router.table().await(API, Set.of(FIRST), LIMIT);

    replace("n1", "starling.yaml", withoutBgp + "node: n1\n");
    router.table().await(API, Set.of(), LIMIT);
    awaitAddress("n1", API, false);

    String ownerOnly = "announce: [bgp]\n    bgp: {ownerOnly: true}";
    configure("n1", settings.replace("announce: [bgp]", ownerOnly));
    router.table().await(API, Set.of(FIRST), LIMIT);

    int sessions = router.timesEstablished(FIRST);
    replace("n1", "password", "second\n");
    giveTheRouter("second");
    Patience.await(
        "a new session",
        LIMIT,
        () -> router.timesEstablished(FIRST) > sessions,
        speaker.log()::lastLines);
    router.table().await(API, Set.of(FIRST), LIMIT);
    speaker.checkAlive();
  }

  private String generate(String peers) {
    String[] words =
        String.join(
                " ",
                "manifest settings --ip " + API + " --peers " + peers,
                "--ingress-ip " + INGRESS + " --ingress-check " + Application.PORT,
                "--bgp-peer " + Plan.CLIENT_IPV4 + " --bgp-as 65001 --bgp-peer-as 65000",
                "--bgp-password-file password")
            .split(" ", -1);
    return Command.run(Stream.concat(Stream.of(launcher().toString()), Stream.of(words)).toList());
  }

  private Speaker start(String node, String settings) throws IOException {
    replace(node, "key", files.firstKey());
    replace(node, "password", "first\n");
    configure(node, settings);
    return new Speaker(node, network.node(node), launcher(), files);
  }

  /* In a Pod, the environment gives these two settings. */
  private void configure(String node, String settings) throws IOException {
    Path sockets = remains.folder().resolve(node + "-frr");
    String own = "\nnode: %s\nbgp.frr.sockets: %s\n".formatted(node, sockets);
    replace(node, "starling.yaml", settings + own);
  }

  private void replace(String node, String name, String text) throws IOException {
    Path file = files.configuration(node).resolveSibling(name);
    Files.move(
        Files.writeString(file.resolveSibling("next"), text), file, StandardCopyOption.ATOMIC_MOVE);
  }

  private void giveTheRouter(String password) {
    List<Neighbor> nodes =
        Stream.of(FIRST, SECOND).map(ip -> Neighbor.of(ip, 65_001).withPassword(password)).toList();
    router.configure(RouterSetup.of(Plan.CLIENT_IPV4, 65_000).with(nodes));
  }

  private void awaitAddress(String node, String ip, boolean present) {
    Supplier<String> lo =
        () -> Command.run(network.node(node).command(List.of("ip", "address", "show", "lo")));
    Patience.await(ip + " on lo: " + present, LIMIT, () -> lo.get().contains(ip) == present, lo);
  }

  private Path launcher() {
    return home.resolve("bin/starling");
  }
}
