package dev.starling.chaos.links;

import static dev.starling.chaos.links.KernelHost.IPS;
import static dev.starling.chaos.links.KernelHost.IPV4;
import static dev.starling.chaos.links.KernelHost.IPV6;
import static dev.starling.chaos.links.KernelHost.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Plan;
import dev.starling.core.connections.balance.buckets.BucketRequest;
import dev.starling.core.connections.requests.Hop;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.problems.Problem;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.ForwardingTable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Forwarding, counting and probing on real kernels, without speakers. */
@Tag("connections")
@Tag("light")
class KernelWorkerIT extends KernelCase {
  @Test
  void aRingFindsEachConnectionThroughRenewalsAndResetsAnUnknownOne() throws IOException {
    lab.network()
        .node("n3")
        .ip(
            """
        link add br0 up type bridge
        addr flush dev eth0
        link set eth0 master br0
        addr add %s/16 dev br0
        addr add %s/64 dev br0 nodad
        addr add fe80::3/64 dev br0 nodad
        """
                .formatted(Plan.ipv4Of(3), Plan.ipv6Of(3)));
    List<KernelHost> ring = List.of(start("n1"), start("n2"), start("n3"));
    List<Stream> streams = new ArrayList<>();
    for (KernelHost host : ring) {
      streams.addAll(connect(host));
    }
    for (int i = 0; i < 3; i++) {
      ring.get(i).forward(ring.get(i).hops(3, ring.get((i + 1) % 3), null));
    }
    KernelHost owner = ring.getLast();
    var rules = owner.hops(3, ring.getFirst(), null);
    for (int i = 0; i < 200; i++) {
      owner.request(rules, 600);
      assertAlive(streams);
    }
    soon()
        .untilAsserted(
            () ->
                assertThat(owner.run("nft", "list table ip starling-lab"))
                    .containsOnlyOnce("chain hops")
                    .containsOnlyOnce("set hops"));
    assertThat(owner.worker.problems()).isEmpty();

    KernelHost middle = ring.get(1);
    middle.forward(middle.hops(2, owner, null, ring.getFirst()));
    owner.forward(owner.hops(0, null, middle));
    assertAlive(streams);

    // Only a tail begins the chain, so the end of the ring does not lead onward.
    owner.forward(owner.hops(2, middle, null, ring.getFirst()));
    assertReset(streams.subList(0, 2));
    assertAlive(streams.subList(2, 6));
  }

  @Test
  void theThreadOfTheBucketTablesSleepsWhileNothingIsBalanced() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    KernelHost host = start("n1");
    Thread balance =
        Thread.getAllStackTraces().keySet().stream()
            .filter(it -> it.getName().equals("balance") && !before.contains(it))
            .findFirst()
            .orElseThrow();
    host.worker.ask(new BucketRequest.Divide(Map.of(), 0, 600));
    for (int i = 0; i < 20; i++) {
      host.forward(Map.of());
    }
    var info = ManagementFactory.getThreadMXBean().getThreadInfo(balance.threadId());
    assertThat(info.getWaitedCount()).isLessThan(5);
  }

  @Test
  void aHostInDoubtDropsUnknownSegmentsAndServesItsOwn() throws IOException {
    KernelHost old = start("n1");
    KernelHost owner = start("n2");
    List<Stream> streams = connect(old);
    String link = owner.support().cards().firstKey();
    owner.forward(Map.of(Hop.droppingAll(link), KernelHost.IPS));
    List<Stream> own = connect(owner);
    for (Stream each : streams) {
      each.client().getOutputStream().write(7);
    }
    assertAlive(own);
    assertLoadsAtBoot(owner);
    owner.forward(owner.hops(0, null, old));
    for (Stream each : streams) {
      assertThat(each.server().getInputStream().read()).isEqualTo(7);
    }
    assertAlive(streams);
  }

  @Test
  void onlyTcpAndItsIcmpErrorsGoToATail() throws IOException {
    KernelHost old = start("n1");
    KernelHost owner = start("n2");
    List<Stream> streams = connect(old);
    owner.forward(owner.hops(0, null, old));
    assertAlive(connect(owner));
    assertAlive(streams);
    try (var server = owner.namespace.call(() -> new DatagramSocket(PORT));
        var sender = client.call(DatagramSocket::new)) {
      var packet = new DatagramPacket(new byte[32], 32, IPV4.address(), PORT);
      sender.send(packet);
      server.setSoTimeout(LIMIT_MILLIS);
      server.receive(packet);
      assertThat(packet.getPort()).isEqualTo(sender.getLocalPort());
    }
    String input = "table ip t { chain c { type filter hook input priority 0; %s; }; }";
    old.run("nft", input.formatted("ct state related counter"));
    Command.run(client.command(List.of("nft", input.formatted("ip protocol tcp reject"))));
    streams.getFirst().server().getOutputStream().write(1);
    soon()
        .untilAsserted(
            () -> assertThat(old.ruleset()).containsPattern("related counter packets [1-9]"));
  }

  @Test
  void theRulesOutliveTheirSpeakerReturnAfterAFlushAndExpire()
      throws IOException, InterruptedException {
    KernelHost old = start("n1");
    KernelHost first = start("n2");
    List<Stream> streams = connect(old);
    var rules = first.hops(0, null, old);
    first.request(rules, 600);
    first.worker.close(System.nanoTime());
    first.run("nft", "delete table ip6 starling-lab");
    KernelHost second = start("n2");
    routeTo(second);
    assertAlive(streams.subList(0, 1));

    second.forward(rules);
    second.run("nft", "flush ruleset");
    soon().untilAsserted(() -> assertThat(second.ruleset()).contains(IPV4.text(), IPV6.text()));
    assertAlive(streams);

    second.request(rules, 1);
    soon().untilAsserted(() -> assertThat(second.ruleset()).doesNotContain("elements"));
    assertReset(streams);

    second.run("nft", "add table ip starling-other");
    second.plan(Set.of());
    soon()
        .untilAsserted(
            () ->
                assertThat(second.ruleset())
                    .contains("starling-other")
                    .doesNotContain("starling-lab"));
  }

  @Test
  void aFlushedTableReturnsWithoutWaitingForTheNextVerification() throws IOException {
    KernelHost host = start("n1");
    host.forward(host.hops(0, null, start("n2")));
    List<Duration> gaps = new ArrayList<>();
    try (var table = new ForwardingTable("lab")) {
      for (int i = 0; i < 10; i++) {
        host.run("nft", "flush ruleset");
        long flushed = System.nanoTime();
        soon().until(() -> host.namespace.call(() -> table.isInstalled(Family.IPV6)));
        gaps.add(Duration.ofNanos(System.nanoTime() - flushed));
      }
    }
    // The verification alone would need nearly a second each time.
    assertThat(gaps.stream().sorted().toList().get(5)).isLessThan(Duration.ofMillis(500));
  }

  @Test
  void aRulesetSavedDuringADrainLoadsAtBootAndDoesNotOutlastAReload() throws IOException {
    KernelHost old = start("n1");
    KernelHost owner = start("n2");
    List<Stream> streams = connect(old);
    owner.run("nft", "add table inet firewall");
    try (var odd = new ForwardingTable("büro:1")) {
      owner.namespace.call(
          () -> {
            odd.write(Set.of(Family.IPV4), List.of(), Duration.ZERO, () -> {});
            return odd;
          });
    }
    owner.forward(owner.hops(2, old, old));
    routeTo(owner);
    assertAlive(streams);
    String saved = assertLoadsAtBoot(owner);
    assertThat(saved).contains("table inet firewall", "table ip starling-b_fcro_3a1", IPV4.text());
    List<String> load = owner.namespace.command(List.of("nft", "-f", "-"));
    Command.run(load, saved);
    assertAlive(streams);

    owner.forward(Map.of());
    for (String first : List.of("", "flush ruleset\n")) {
      Command.run(load, first + saved);
      soon().untilAsserted(() -> assertThat(owner.ruleset()).doesNotContain(IPV4.text()));
    }
    assertReset(streams);
    assertThat(owner.worker.problems()).isEmpty();
  }

  @Test
  void aStopRemovesTheTableUnlessOnlyThatKeepsOpenConnectionsTracked()
      throws IOException, InterruptedException {
    KernelHost idle = start("n1");
    KernelHost serving = start("n2");
    KernelHost kubernetes = start("n3", true);
    List<Stream> streams = connect(serving);
    connect(kubernetes);
    idle.run("nft", "add table ip starling-other");
    for (KernelHost host : List.of(idle, serving, kubernetes)) {
      host.worker.ask(new KernelRequest.RemoveTable(IPS));
      host.stop(false);
    }
    soon().until(() -> !(idle.ruleset() + kubernetes.ruleset()).contains("starling-lab"));
    assertThat(idle.ruleset()).contains("starling-other");
    assertThat(serving.ruleset()).contains("ip starling-lab", "ip6 starling-lab");
    routeTo(serving);
    assertAlive(streams);

    KernelHost last = start("n2");
    last.forward(last.hops(0, null, idle));
    last.stop(true);
    soon().untilAsserted(() -> assertThat(last.ruleset()).isEmpty());
  }

  @Test
  void itCountsRemoteOpenConnectionsAndDeletesClosedOnes() throws IOException {
    KernelHost host = start("n1");
    connect(host);
    connect(host, host.namespace);
    for (Stream each : connect(host)) {
      each.client().close();
      each.server().close();
    }
    host.worker.ask(new KernelRequest.Watch(IPS, Set.of()));
    host.expect(new KernelReport.Counted(Map.of(IPV4, 1, IPV6, 1)));
    host.worker.ask(new KernelRequest.TestPaths(1, Set.of(), IPS));
    host.expect(new KernelReport.PathsTested(1, Map.of(), 2));

    Supplier<String> entries = () -> host.run("cat", "/proc/net/nf_conntrack");
    assertThat(entries.get()).contains("TIME_WAIT");
    host.forward(host.hops(2, start("n2"), null));
    soon()
        .untilAsserted(
            () -> assertThat(entries.get()).contains("ESTABLISHED").doesNotContain("TIME_WAIT"));
  }

  @Test
  void aHostIsSilentOnlyIfNeitherEchoNorUnicastSolicitationsReachIt() {
    KernelHost host = start("n1");
    KernelHost peer = withoutPort("n2", false);
    String drop = "table %s { chain c { type filter hook input priority 0; %s drop; }; }\n";
    String echo =
        drop.formatted("ip echo", "icmp type echo-request")
            + drop.formatted("ip6 echo", "icmpv6 type echo-request");
    String unicast =
        drop.formatted("arp probes", "pkttype host")
            + drop.formatted("ip6 probes", "pkttype host icmpv6 type nd-neighbor-solicit");
    peer.run("nft", echo);
    try (var probes = new ProbedPeer(host, peer)) {
      probes.awaitReplies(3);
      assertThat(probes.answers(peer.address(false))).isTrue();
      assertThat(probes.answers(peer.address(true))).isTrue();
      // Like a switch that answers broadcasts for a dead host.
      peer.run("nft", unicast);
      probes.awaitMisses(12);
      assertThat(probes.answers(peer.address(false))).isFalse();
      assertThat(probes.answers(peer.address(true))).isFalse();
      peer.run("nft", "flush ruleset\n" + unicast);
      probes.awaitReplies(3);
    }
  }

  @Test
  void aSpeakerWithoutItsPortReportsItsCardsAndChangesNothing() {
    KernelHost host = withoutPort("n1", false);
    host.forward(host.hops(2, host, null));
    assertThat(host.ruleset()).isEmpty();

    host.namespace.ip(
        "addr add 192.0.2.100/24 dev eth0\naddr add fe80::1/64 dev eth0 nodad\n"
            + IntStream.range(0, 8)
                .mapToObj("addr add 10.9.%d.1/24 dev eth0\n"::formatted)
                .collect(Collectors.joining()));
    soon()
        .untilAsserted(
            () ->
                assertThat(host.support().cards().get("eth0"))
                    .hasSize(6)
                    .anyMatch(LinkAddress::isLinkLocal)
                    .extracting(LinkAddress::ip)
                    .contains(host.address(false))
                    .doesNotContain(IPV4));
  }

  @Test
  void anEbpfDataPlaneIsAnObstacleOnlyToServicesWithoutKubeProxy() throws IOException {
    lab.network().node("n1").ip("link add bpfin.cali type veth");
    lab.network().node("n2").ip("link add cilium_host type veth");
    for (String node : List.of("n1", "n2")) {
      KernelHost host = withoutPort(node, true);
      assertThat(host.support().forwards()).isFalse();
      assertThat(host.worker.problems())
          .extracting(Problem::cause)
          .containsExactly("connections_ebpf");
    }
    KernelHost plain = withoutPort("n2", false);
    assertThat(plain.support().forwards()).isTrue();
    try (var _ = plain.namespace.call(() -> new ServerSocket(10_249))) {
      assertThat(withoutPort("n2", true).support().forwards()).isTrue();
    }
    plain.run("nft", "add table ip nat; add chain ip nat KUBE-SERVICES");
    assertThat(withoutPort("n2", true).support().forwards()).isTrue();
  }

  @Test
  void ovnKubernetesIsAProblemUnlessItsGatewayIsLocal() {
    lab.network().node("n1").ip("link add ovn-k8s-mp0 type veth");
    KernelHost shared = withoutPort("n1", true);
    assertThat(shared.support().resets()).isTrue();
    assertThat(shared.worker.problems()).extracting(Problem::cause).containsOnly("connections_ovn");
    shared.run(
        "nft",
        "add table inet ovn-kubernetes; add chain inet ovn-kubernetes ovn-kube-local-gw-masq");
    KernelHost local = withoutPort("n1", true);
    assertThat(local.support().forwards()).isTrue();
    assertThat(local.worker.problems()).isEmpty();
  }
}
