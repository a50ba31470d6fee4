package dev.starling.chaos.guard;

import static dev.starling.frr.model.Daemon.BFDD;
import static dev.starling.frr.model.Daemon.BGPD;
import static dev.starling.frr.model.Daemon.ZEBRA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.bgp.router.RouterSetup;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.netns.Remains;
import dev.starling.frr.daemon.Daemons;
import dev.starling.frr.daemon.GuardOptions;
import dev.starling.frr.daemon.GuardedDaemons;
import dev.starling.frr.model.Daemon;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guard, real daemons and BIRD. The test configures FRR itself, in the speaker's place. */
@Tag("bgp")
@Tag("light")
@Tag("long")
class GuardIT {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final Duration TIMEOUT = Duration.ofMillis(500);
  private static final String NODE = Plan.ipv4Of("n1");
  private static final String ROUTER = Plan.CLIENT_IPV4;
  private static final String ROUTED = "198.51.100.1/32";
  private static final String STATIC = "198.51.100.2/32";

  /** A kill alone would leave the BGP route for 120 s, and the static route for 10 s. */
  private static final Duration WITHDRAWAL_MAX = Duration.ofSeconds(5);

  private static final String BGP =
      """
      configure terminal
      router bgp 65001
      bgp router-id %1$s
      bgp graceful-restart
      bgp graceful-restart preserve-fw-state
      no bgp ebgp-requires-policy
      no bgp network import-check
      neighbor %2$s remote-as 65000
      neighbor %2$s timers connect 1
      address-family ipv4 unicast
      network %3$s"""
          .formatted(NODE, ROUTER, ROUTED);
  private static final String BFD =
      "configure terminal\nbfd\npeer %s\ndetect-multiplier 35".formatted(ROUTER);

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final AtomicBoolean loopTurns = new AtomicBoolean(true);
  private Path programs = Path.of("/usr/lib/frr");
  private Network network;
  private Namespace node;
  private Path folder;

  @BeforeEach
  void buildTheNetwork() {
    String prefix = "stl" + ProcessHandle.current().pid();
    Remains remains = keep(Remains.of(Needs.routers(), prefix));
    network = Network.build(prefix, Plan.of(2));
    node = network.node("n1");
    folder = remains.folder().resolve("frr");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"installed", "10"})
  void routesEndWithTheLeaseInSpiteOfGracefulRestart(String version)
      throws IOException, InterruptedException {
    if (version.equals("10")) {
      programs = Needs.frr10();
    }
    Router router = router();
    Process guard = externalGuard();
    Daemons first = start(true, BGPD, BFDD);
    announce(first, router);

    long frozen = System.nanoTime();
    loopTurns.set(false);
    assertThat(withdrawal(router, frozen))
        .isBetween(TIMEOUT.dividedBy(2), TIMEOUT.plus(WITHDRAWAL_MAX));
    eventually(() -> assertThat(first.socket(BFDD)).doesNotExist());
    loopTurns.set(true);
    assertThat(vty(first, BGPD, "show running-config")).doesNotContain("router bgp");
    announce(first, router);

    // An external guard sees the same end-of-file after a close as after a kill.
    long killed = System.nanoTime();
    first.close();
    Daemons second = start(true, BGPD);
    assertThat(vty(second, BGPD, "show running-config")).doesNotContain("router bgp");
    assertThat(withdrawal(router, killed)).isLessThan(WITHDRAWAL_MAX);

    guard.destroy();
    assertThat(guard.waitFor(TIMEOUT)).as("the guard waits for the speaker").isFalse();
    assertThat(second.socket(BGPD)).exists();
    second.close();
    assertThat(guard.waitFor(Duration.ofSeconds(4))).isTrue();
    assertThat(guard.exitValue()).isZero();
  }

  @Test
  void aBusyNodeWithdrawsItsRoutesToo() throws IOException {
    Path slow = Files.createDirectory(folder.resolveSibling("slow"));
    for (Daemon daemon : List.of(BGPD, BFDD)) {
      Files.createSymbolicLink(slow.resolve(daemon.word()), programs.resolve(daemon.word()));
    }
    Files.writeString(
        slow.resolve("vtysh"),
        "#!/bin/sh\ncase $* in *'bgp shutdown') sleep 1.3 ;; esac\nexec vtysh \"$@\"\n");
    Command.run(List.of("chmod", "+x", slow.resolve("vtysh").toString()));
    programs = slow;
    Router router = router();
    externalGuard();
    Daemons daemons = start(true, BGPD, BFDD);
    announce(daemons, router);

    daemons.close();

    assertThat(withdrawal(router, System.nanoTime())).isLessThan(LIMIT);
  }

  @Test
  void whatIsKilledIsReplacedAndNoDaemonOutlivesItsGuard() throws IOException {
    Daemons daemons = start(false, BGPD, BFDD, ZEBRA);
    long bfdd = pid(daemons, BFDD);
    long crashed = pid(daemons, BGPD);
    assertThat(inNode("ss", "-Htln")).isEmpty();
    assertThat(Files.readString(Path.of("/proc/" + crashed + "/status")))
        .as("bgpd keeps NET_RAW at most")
        .containsPattern("CapPrm:\\s+0+2000");

    Posix.signal(crashed, Posix.SIGSTOP);
    assertThat(vty(daemons, BGPD, "show version")).as("resumed").contains("FRRouting");
    assertThat(pid(daemons, BGPD)).isEqualTo(crashed);

    Posix.signal(crashed, Posix.SIGKILL);
    eventually(() -> assertThat(pid(daemons, BGPD)).isNotEqualTo(crashed));
    assertThat(pid(daemons, BFDD)).isEqualTo(bfdd);

    List<Long> old = List.of(pid(daemons, BGPD), bfdd, pid(daemons, ZEBRA));
    loopTurns.set(false);
    ProcessHandle.of(bfdd).flatMap(ProcessHandle::parent).orElseThrow().destroyForcibly();
    eventually(() -> assertThat(old).noneMatch(GuardIT::runs));
    loopTurns.set(true);
    eventually(() -> assertThat(pid(daemons, BFDD)).isNotEqualTo(bfdd));

    daemons.require(Set.of(BGPD), 179);
    eventually(() -> assertThat(daemons.socket(BFDD)).doesNotExist());
    vty(daemons, BGPD, "configure terminal\nrouter bgp 65001");
    assertThat(inNode("ss", "-Htln")).contains(":179 ");
    daemons.close();
    eventually(() -> assertThat(inNode("ss", "-Htuln")).isEmpty());
  }

  @Test
  void anotherRoutingDaemonIsNamedAndLeftAlone() throws IOException {
    node.ip("route add 203.0.113.0/24 via " + ROUTER + " proto bgp\n");
    DatagramSocket otherBfd = keep(node.call(() -> new DatagramSocket(3784)));
    keep(node.call(() -> new ServerSocket(179)));
    Daemons daemons = start(false, BGPD, BFDD, ZEBRA);
    awaitObstacle(daemons, BFDD, "another program uses BFD's UDP port 3784");
    awaitObstacle(daemons, ZEBRA, "203.0.113.0/24");
    vty(daemons, BGPD, "configure terminal\nrouter bgp 65001");
    assertThat(daemons.obstacle(BGPD)).isNull();
    assertThat(inNode("ip", "route")).contains("203.0.113.0/24");

    daemons.require(Set.of(BGPD, BFDD, ZEBRA), 179);
    eventually(
        () -> {
          if (daemons.obstacle(BGPD) == null) {
            vty(daemons, BGPD, "configure terminal\nrouter bgp 65001");
          }
          assertThat(daemons.obstacle(BGPD)).contains("may listen on bgp.listenPort");
        });

    otherBfd.close();
    node.ip("route del 203.0.113.0/24\n");
    pid(daemons, BFDD);
    pid(daemons, ZEBRA);
    eventually(() -> assertThat(daemons.obstacle(BFDD)).isNull());

    awaitObstacle(start(false, BGPD), BGPD, "another speaker uses " + folder);
    folder = folder.resolveSibling("second");
    awaitObstacle(start(false, ZEBRA), ZEBRA, "another zebra runs");
  }

  @Test
  void whatIsMissingIsNamedWithItsRemedy() throws IOException {
    Daemons inPod = start(true, BGPD, BFDD);
    awaitObstacle(inPod, BGPD, "the kustomize component bgp");
    externalGuard("setpriv", "--bounding-set=-all");
    awaitObstacle(inPod, BFDD, "NET_BIND_SERVICE, NET_RAW, SYS_ADMIN; add them to the container");
    pid(inPod, BGPD);

    folder = folder.resolveSibling("second");
    programs = folder.resolve("nowhere");
    awaitObstacle(start(false, BGPD), BGPD, "apt install frr");

    folder = Files.createDirectory(folder.resolveSibling("shared"));
    Command.run(List.of("chmod", "777", folder.toString()));
    awaitObstacle(start(false, BGPD), BGPD, "others may write to it");
  }

  private Router router() {
    Router router = keep(Router.bird(network.client(), folder.resolveSibling("router")));
    router.configure(
        RouterSetup.of(ROUTER, 65000)
            .with(List.of(Neighbor.of(NODE, 65001).with(Neighbor.Option.GRACEFUL_RESTART)))
            .withStatic(STATIC, List.of(NODE)));
    return router;
  }

  /** Runs the guard as the FRR container does. */
  private Process externalGuard(String... wrapper) throws IOException {
    Path script = Needs.home().resolve("frr/src/main/resources/dev/starling/frr/daemon/guard.sh");
    List<String> words = new ArrayList<>(List.of(wrapper));
    Files.createDirectories(folder);
    words.addAll(List.of("bash", script.toString(), programs.toString(), folder.toString()));
    Process guard =
        new ProcessBuilder(node.command(words))
            .redirectErrorStream(true)
            .redirectOutput(folder.resolveSibling("guard.log").toFile())
            .start();
    resources.add(guard::destroyForcibly);
    return guard;
  }

  /** The lease's thread, and so its guard, inherits the network namespace. */
  private Daemons start(boolean external, Daemon... required) {
    GuardOptions options = new GuardOptions(programs, folder, external, TIMEOUT);
    Daemons daemons = keep(node.call(() -> GuardedDaemons.start(options, loopTurns::get)));
    daemons.require(Set.of(required), 0);
    return daemons;
  }

  private void announce(Daemons daemons, Router router) {
    vty(daemons, BGPD, BGP);
    vty(daemons, BFDD, BFD);
    router.table().await(List.of(ROUTED, STATIC), Set.of(NODE), LIMIT);
  }

  private static Duration withdrawal(Router router, long since) {
    long routed = router.table().await(ROUTED, Set.of(), LIMIT) - since;
    long statics = router.table().await(STATIC, Set.of(), LIMIT) - since;
    System.out.printf(
        "figures: BGP route gone after %d ms, static route after %d ms%n",
        routed / 1_000_000, statics / 1_000_000);
    return Duration.ofNanos(Math.max(routed, statics));
  }

  private String vty(Daemons daemons, Daemon daemon, String lines) {
    awaitSocket(daemons, daemon);
    Path own = programs.resolve("vtysh");
    List<String> words = new ArrayList<>(List.of("env", "VTYSH_HISTFILE=/dev/null"));
    words.add(Files.exists(own) ? own.toString() : "vtysh");
    words.addAll(List.of("--vty_socket", folder.toString(), "--config_dir", folder.toString()));
    words.addAll(List.of("-d", daemon.word()));
    lines.lines().forEach(line -> words.addAll(List.of("-c", line)));
    return Command.run(words);
  }

  private long pid(Daemons daemons, Daemon daemon) throws IOException {
    awaitSocket(daemons, daemon);
    return Long.parseLong(Files.readString(folder.resolve(daemon.word() + ".pid")).strip());
  }

  private static void awaitSocket(Daemons daemons, Daemon daemon) {
    Patience.await(
        daemon.word() + " runs",
        LIMIT,
        () -> Files.exists(daemons.socket(daemon)),
        () -> String.valueOf(daemons.obstacle(daemon)));
  }

  private static void awaitObstacle(Daemons daemons, Daemon daemon, String text) {
    eventually(() -> assertThat(daemons.obstacle(daemon)).contains(text));
  }

  /** A zombie has no program. */
  private static boolean runs(long pid) {
    return Files.exists(Path.of("/proc/" + pid + "/exe"));
  }

  private String inNode(String... words) {
    return Command.run(node.command(List.of(words)));
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().atMost(LIMIT).ignoreExceptions().untilAsserted(assertion);
  }

  private <T extends AutoCloseable> T keep(T resource) {
    resources.add(resource);
    return resource;
  }
}
