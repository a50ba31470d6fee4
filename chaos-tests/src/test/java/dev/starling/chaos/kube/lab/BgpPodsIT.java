package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.Needs;
import dev.starling.chaos.Steps;
import dev.starling.chaos.bgp.router.Client;
import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.bgp.router.RouterSetup;
import dev.starling.chaos.kube.KubeCluster;
import dev.starling.chaos.kube.KubeClusterSetup;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.kube.Kubectl;
import dev.starling.chaos.kube.SpeakerImage;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Both images and the shipped overlays in real Pods on two nodes, with BIRD as the router. */
@Steps
@Tag("kubernetes")
@Tag("bgp")
@Tag("long")
@Tag("alone")
class BgpPodsIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String IP = "198.51.100.100";
  private static final String NAMESPACE = "--namespace=" + Installation.NAMESPACE;
  private static final List<String> HOPS = List.of(Plan.ipv4Of("n1"), Plan.ipv4Of("n2"));

  /** Without the guard, graceful restart would keep the route for 120 s. */
  private static final Duration WITHDRAWAL_MAX = Duration.ofSeconds(10);

  private static final String OBJECTS =
      """
      apiVersion: v1
      kind: Secret
      metadata: {name: memberlist, namespace: starling-system}
      stringData: {secretkey: zq3Wm9-LkT71vXb4_RpNe8sYh2cGdUo6AiJfKxMtQwE}
      ---
      apiVersion: v1
      kind: Secret
      metadata: {name: bgp-password, namespace: starling-system}
      type: kubernetes.io/basic-auth
      stringData: {password: secret}
      ---
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: routed, namespace: starling-system}
      spec: {addresses: [198.51.100.0/24]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: BGPAdvertisement
      metadata: {name: routed, namespace: starling-system}
      spec: {communities: ["65001:7"]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: BFDProfile
      metadata: {name: usual, namespace: starling-system}
      spec: {detectMultiplier: 10}
      ---
      apiVersion: metallb.io/v1beta2
      kind: BGPPeer
      metadata: {name: router, namespace: starling-system}
      spec:
        myASN: 65001
        peerASN: 65000
        peerAddress: %s
        enableGracefulRestart: true
        passwordSecret: {name: bgp-password}
      """
          .formatted(Plan.CLIENT_IPV4);

  private @Nullable KubeCluster started;
  private @Nullable Router startedRouter;

  private KubeCluster cluster;
  private Kubectl kubectl;
  private Router router;

  @BeforeAll
  void install() throws IOException, InterruptedException {
    KubeTools tools = KubeNeeds.assumeNodes();
    KubeNeeds.assumeMetalLb();
    Path home = Needs.routers();
    SpeakerImage.assumeMade();
    List<Path> images = List.of(KubeLabSetup.imageIn(home), SpeakerImage.assumeFrrMade());
    cluster = KubeCluster.start(KubeClusterSetup.of(HOPS.size(), tools, images));
    started = cluster;
    kubectl = cluster.plane().kubectl();
    router = Router.bird(cluster.network().client(), cluster.plane().newFolder("router"));
    startedRouter = router;
    router.configure(setup(Neighbor.Option.GRACEFUL_RESTART));
    new MetalLb(cluster.plane()).defineKinds();
    apply("bgp");
    kubectl.apply(OBJECTS);
    kubectl.apply(Workload.echo());
    kubectl.run(
        "patch",
        "service",
        Workload.BALANCED,
        "--subresource=status",
        "--type=merge",
        "--patch=" + Workload.assigned(List.of(IP)));
  }

  @AfterAll
  void close() {
    try (KubeCluster _ = started) {
      if (startedRouter != null) {
        startedRouter.close();
      }
    }
  }

  @Test
  @Order(1)
  void bothNodesAnnounceAServiceWithoutACapabilityOrAListeningPort() throws IOException {
    router.table().await(IP, HOPS, LIMIT);

    assertThat(router.paths(IP)).allMatch(path -> path.communities().contains("65001:7"));
    Client client = new Client(router.namespace());
    eventually(() -> assertThat(client.requests(IP, 7777, 32)).containsOnlyKeys("n1", "n2"));
    assertThat(statusOf("/usr/lib/frr/bgpd")).containsPattern("CapPrm:\\s+0+\n");
    assertThat(Command.run(cluster.network().node("n1").command(List.of("ss", "-Htln"))))
        .doesNotContain(":179 ", ":2605 ");
    String nodes = "--output=jsonpath={.items[*].status.node}";
    eventually(
        () ->
            assertThat(kubectl.run("get", "servicebgpstatuses", NAMESPACE, nodes))
                .contains("n1", "n2"));
    assertThat(inFrr("vtysh", "--vty_socket", "/run/starling-frr", "-c", "show bgp summary"))
        .contains(Plan.CLIENT_IPV4);
  }

  @Test
  @Order(2)
  void aKilledSpeakerLosesItsRouteUntilItsContainerIsBack() {
    long killed = System.nanoTime();
    Posix.signal(pidOf("/opt/starling/java.args"), Posix.SIGKILL);

    long gone = router.table().await(IP, Set.of(HOPS.get(1)), LIMIT);
    assertThat(Duration.ofNanos(gone - killed)).isLessThan(WITHDRAWAL_MAX);
    router.table().await(IP, HOPS, LIMIT);
    String restarts = "{.status.containerStatuses[?(@.name=='frr')].restartCount}";
    assertThat(kubectl.run("get", pod(), NAMESPACE, "--output=jsonpath=" + restarts))
        .isEqualTo("0");
  }

  @Test
  @Order(3)
  void aReplacedPodKeepsItsRouteByGracefulRestart() {
    eventually(() -> assertThat(kubectl.run("get", pod(), NAMESPACE)).contains("2/2"));
    long since = System.nanoTime();
    int sessions = router.timesEstablished(HOPS.getFirst());

    kubectl.run("delete", pod(), NAMESPACE);
    eventually(() -> assertThat(router.timesEstablished(HOPS.getFirst())).isGreaterThan(sessions));
    eventually(() -> assertThat(router.ask("show protocols all")).doesNotContain("restart active"));

    assertThat(router.table().changes(IP, since)).isEmpty();
  }

  @Test
  @Order(4)
  @Tag("long")
  void bfdNamesItsComponentAndRunsWithIt() throws IOException {
    String patch = "--patch={\"spec\":{\"bfdProfile\":\"usual\"}}";
    kubectl.run("patch", "bgppeer", "router", NAMESPACE, "--type=merge", patch);
    eventually(
        () ->
            assertThat(kubectl.run("logs", pod(), NAMESPACE))
                .contains("the kustomize component bfd"));
    assertThat(router.table().nextHops(IP)).hasSameElementsAs(HOPS);

    apply("bgp-bfd");
    // Replaces both Pods at once, which is faster than the rollout.
    kubectl.run("delete", "pods", "--all", NAMESPACE);
    router.configure(setup(Neighbor.Option.BFD));
    eventually(() -> assertThat(HOPS).allMatch(router::isBfdUp));
    router.table().await(IP, HOPS, LIMIT);
    assertThat(statusOf("/usr/lib/frr/bgpd")).containsPattern("CapPrm:\\s+0+\n");
  }

  private static RouterSetup setup(Neighbor.Option option) {
    return RouterSetup.of(Plan.CLIENT_IPV4, 65000)
        .withBfdMillis(1_000)
        .with(
            HOPS.stream()
                .map(hop -> Neighbor.of(hop, 65001).withPassword("secret").with(option))
                .toList());
  }

  private void apply(String overlay) {
    Path folder = Needs.home().resolve("kustomize/overlays").resolve(overlay);
    kubectl.run("apply", "--server-side", "-k", folder.toString());
  }

  private String pod() {
    return kubectl
        .run("get", "pods", NAMESPACE, "--field-selector=spec.nodeName=n1", "--output=name")
        .strip();
  }

  private String inFrr(String... command) {
    List<String> words = new ArrayList<>(List.of("exec", pod(), NAMESPACE, "-c", "frr", "--"));
    words.addAll(List.of(command));
    return kubectl.run(words, "");
  }

  /** Finds a process in the network namespace of the node n1, by a part of its command line. */
  private long pidOf(String part) {
    return Command.run(List.of("ip", "netns", "pids", cluster.network().node("n1").name()))
        .lines()
        .mapToLong(Long::parseLong)
        .filter(pid -> commandLine(pid).contains(part))
        .findFirst()
        .orElseThrow(() -> new AssertionError("n1 does not run " + part));
  }

  private static String commandLine(long pid) {
    try {
      return Files.readString(Path.of("/proc/" + pid + "/cmdline"));
    } catch (IOException ended) {
      return "";
    }
  }

  private String statusOf(String program) throws IOException {
    return Files.readString(Path.of("/proc/" + pidOf(program) + "/status"));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(LIMIT).pollInterval(Duration.ofMillis(500)).untilAsserted(assertion);
  }
}
