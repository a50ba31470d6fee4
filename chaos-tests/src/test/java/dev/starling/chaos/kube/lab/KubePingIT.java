package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.links.Ping;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerSettings;
import dev.starling.chaos.observe.Asker;
import dev.starling.chaos.observe.TcpServer;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pings to IPs that no node has, beside a real kube-proxy: n2 has the mode iptables. */
@Tag("kubernetes")
@Tag("long")
class KubePingIT extends SpeakersCase {
  private static final String SERVICE = "pinged";
  private static final List<String> IPS = List.of(Cluster.OTHER_IP, Plan.ipv6Of(199));

  private final List<AutoCloseable> opened = new ArrayList<>();

  @Override
  String moreOf(String node) {
    return ", ping: true, cacheFile: " + lab.files().scratch(node).resolve("known");
  }

  @Override
  LabSetup setup(LabSetup usual) {
    return usual.with(it -> it.with("restartGrace", "30s").with("failbackDamping", "false"));
  }

  @BeforeAll
  void serve() throws IOException {
    cluster.label("service", "web", "service.kubernetes.io/service-proxy-name=none");
    cluster.pool("[10.77.0.0/24, 'fd77::/64']");
    cluster.addSharingService(SERVICE, IPS, owner);
    cluster.endpoints(SERVICE, lab.plan().nodes());
    String ports = "ports: [{port: 80, protocol: TCP}]";
    patch("service", "spec: {externalTrafficPolicy: Local, " + ports + "}");
    patch("endpointslice", ports);
    cluster.annotate("service", SERVICE, "starling.dev/prefer=" + owner);
    for (String node : lab.plan().nodes()) {
      on(node, "sysctl net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1");
      on(node, "ip address add 10.244." + Plan.number(node) + ".2 dev lo");
      opened.add(TcpServer.echoing(lab.network().node(node), node, 80));
      startProxy(node);
    }
  }

  private void startProxy(String node) throws IOException {
    List<String> words =
        List.of(
            KubeTools.find(Needs.home(), List.of("kube-proxy")).path("kube-proxy"),
            "--kubeconfig=" + plane.kubeconfig(),
            "--hostname-override=" + node,
            "--bind-address=" + Plan.ipv4Of(node),
            "--proxy-mode=" + (node.equals("n2") ? "iptables" : "nftables"),
            "--conntrack-max-per-core=0");
    Process proxy =
        new ProcessBuilder(lab.network().node(node).command(words))
            .redirectError(lab.files().scratch(node).resolve("kube-proxy.log").toFile())
            .start();
    opened.add(proxy::destroyForcibly);
  }

  @BeforeEach
  void awaitOwner() {
    awaitServed(owner::equals);
    awaitReplies(3);
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void aPingMissesNoReplyInADrainAStallOrARestartAndOutlivesACut() {
    // Only a forwarded request causes a redirect or a loop.
    String count = "type filter hook forward priority raw; meta l4proto { icmp, icmpv6 } counter;";
    lab.plan().nodes().forEach(it -> on(it, "nft table inet seen { chain c { " + count + " }; }"));
    List<Ping> pings =
        IPS.stream().map(ip -> new Ping(lab.network().client(), ip, "-i0.05")).toList();
    pings.forEach(it -> undo.add(it::close));
    cluster.annotate("node", owner, DRAIN + "=true");
    awaitServed(without(owner)::contains);
    cluster.annotate("node", owner, DRAIN + "-");
    awaitServed(owner::equals);
    Steadiness.await(lab);
    lab.speaker(owner).signal(Posix.SIGSTOP);
    pings.forEach(Ping::awaitMoreReplies);
    lab.speaker(owner).signal(Posix.SIGCONT);
    for (int signal : List.of(Posix.SIGUSR1, Posix.SIGKILL)) {
      Steadiness.await(lab);
      restart(List.of(owner), signal);
    }
    Steadiness.await(lab);
    pings.forEach(Ping::assertNoGap);

    lab.network().onSwitch(Network.cut(owner));
    pings.forEach(Ping::awaitMoreReplies);
    awaitServed(without(owner)::contains);
    lab.network().heal();
    awaitServed(owner::equals);
    pings.forEach(Ping::awaitMoreReplies);
    pings.forEach(it -> assertThat(it.replies()).doesNotHaveDuplicates());
    assertThat(lab.plan().nodes())
        .allSatisfy(it -> assertThat(on(it, "nft list table inet seen")).contains("packets 0 "));
  }

  @Test
  void aFloodCostsNoArpOrNdpReply() {
    Steadiness.await(lab);
    var host = lab.network().attach("asker", 247);
    try (var asker = new Asker(host, Plan.macOf(247), IPS)) {
      long start = System.nanoTime();
      IPS.forEach(ip -> new Ping(lab.network().client(), ip, "-c60000 -l60000").finish());
      long end = System.nanoTime();
      soon()
          .untilAsserted(
              () ->
                  assertThat(asker.since(start))
                      .filteredOn(it -> it.nanos() - end < 0)
                      .isNotEmpty()
                      .allMatch(it -> !it.answers().isEmpty()));
    }
  }

  @Test
  void sourceRangesApplyAtRunTimeAndFromTheCacheFile() {
    String annotation = "service.beta.kubernetes.io/load-balancer-source-ranges";
    undo.add(() -> cluster.annotate("service", SERVICE, annotation + "-"));
    undo.add(() -> patch("service", "spec: {loadBalancerSourceRanges: null}"));
    cluster.annotate("service", SERVICE, annotation + "=192.0.2.0/24");
    awaitReplies(0);
    String client = Plan.CLIENT_IPV4 + "/32";
    patch(
        "service",
        "spec: {loadBalancerSourceRanges: [%s, '%s/128']}"
            .formatted(client, Plan.ipv6Of(Plan.CLIENT)));
    awaitReplies(3);

    Path cache = lab.files().scratch(owner).resolve("known");
    soon().until(() -> Files.readString(cache, StandardCharsets.ISO_8859_1).contains(client));
    plane.apiServer().freeze();
    stopOwner();
    lab.speaker(owner).startAgain();
    awaitOwner();
    assertThat(Ping.thrice(lab.network().node(CONTROL), IPS.getFirst())).isZero();
  }

  @Test
  void theTableReturnsAfterItsDeletionAndGoesWithTheSetting() throws IOException {
    on(owner, "nft delete table ip starling_ping-lab; delete table ip6 starling_ping-lab");
    awaitReplies(3);

    SpeakerSettings settings = lab.files().settings(owner);
    undo.add(() -> lab.files().configure(owner, settings));
    Path file = lab.files().configuration(owner);
    Files.writeString(file, Files.readString(file).replace("ping: true", "ping: false"));
    soon().until(() -> !on(owner, "nft list tables").contains("starling_ping"));
  }

  @Test
  void aSpeakerWithoutNetAdminServesAndReportsIt() throws IOException {
    Path usual = Needs.home().resolve("bin/starling");
    String script =
        "#!/bin/sh\nexec setpriv --bounding-set -net_admin '%s' \"$@\"\n".formatted(usual);
    Path launcher = lab.files().write(owner, "unable", script);
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    stopOwner();
    lab.speaker(owner).startAgain(launcher);
    undo.add(() -> lab.speaker(owner).startAgain(usual));
    undo.add(this::stopOwner);
    soon()
        .untilAsserted(
            () ->
                assertThat(Ledger.page(lab, heir, "/api/cluster"))
                    .contains("ping_not_answered", "lacks NET_ADMIN"));
    awaitServed(owner::equals);
  }

  private void stopOwner() {
    lab.speaker(owner).end(Posix.SIGTERM);
    lab.speaker(owner).awaitEnd(END_LIMIT);
    assertThat(on(owner, "nft list tables")).doesNotContain("starling_ping");
  }

  private void awaitServed(Predicate<String> node) {
    soon().until(() -> lab.network().client().call(KubePingIT::server), node);
  }

  private static String server() {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(ServiceIp.of(IPS.getFirst()).address(), 80), 1_000);
      socket.setSoTimeout(1_000);
      return TcpServer.exchange(socket).getFirst();
    } catch (IOException e) {
      return e.toString();
    }
  }

  private void awaitReplies(int count) {
    IPS.forEach(
        ip -> soon().until(() -> Ping.thrice(lab.network().client(), ip), it -> it == count));
  }

  private void patch(String kind, String yaml) {
    plane.kubectl().run("patch", kind, SERVICE, "--type=merge", "--patch=" + yaml);
  }

  private String on(String node, String line) {
    return Command.run(lab.network().node(node).command(List.of(line.split(" "))));
  }

  private static ConditionFactory soon() {
    return Awaitility.await().atMost(LIMIT.multipliedBy(2));
  }
}
