package dev.starling.chaos.links;

import static dev.starling.chaos.links.KernelHost.IPS;
import static dev.starling.chaos.links.KernelHost.IPV4;
import static dev.starling.chaos.links.KernelHost.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.chaos.links.NamedServers.Served;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.balance.buckets.BucketReport;
import dev.starling.core.connections.balance.buckets.BucketRequest;
import dev.starling.core.connections.balance.buckets.BucketTable;
import dev.starling.core.connections.balance.buckets.BucketTable.Server;
import dev.starling.core.connections.balance.buckets.BucketTable.Target;
import dev.starling.core.connections.balance.buckets.Handshake;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.SetDeletion;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the kernel does with bucket tables. The test plays the core, and n1 is the owner. */
@Tag("connections")
@Tag("light")
@Tag("long")
class BalanceTableIT extends KernelCase {
  private static final List<String> TEXTS = IPS.stream().map(ServiceIp::text).sorted().toList();
  private static final int TTL_MAX = 16;
  private static final String NOTRACK =
      "table inet raw { chain i { type filter hook prerouting priority raw; notrack; };"
          + " chain o { type filter hook output priority raw; notrack; }; }";

  private final NamedServers servers = new NamedServers();
  private List<KernelHost> hosts = List.of();
  private boolean searches;
  private boolean searchesAll = true;
  private int buckets = BucketTable.BUCKETS_MAX;

  @BeforeEach
  void formARing() {
    opened.add(servers);
    hosts = lab.plan().nodes().stream().map(this::start).toList();
    for (int i = 0; i < hosts.size(); i++) {
      KernelHost host = hosts.get(i);
      servers.start(host.node, host.namespace, NamedServers.PORT, TEXTS);
      host.forward(host.hops(3, hosts.get((i + 1) % 3), null));
    }
    routeTo(hosts.getFirst());
  }

  private BucketTable table(KernelHost self, ServiceIp ip, boolean byClient, int... weights) {
    List<Server> all = new ArrayList<>();
    for (int i = 0; i < weights.length; i++) {
      KernelHost host = hosts.get(i);
      if (weights[i] > 0) {
        all.add(
            new Server(
                host.node, weights[i], host.equals(self) ? null : host.address(ip.isIpv6())));
      }
    }
    ServiceIp next = hosts.get((hosts.indexOf(self) + 1) % 3).address(ip.isIpv6());
    var search = searches ? new BucketTable.Search(next, 3, searchesAll) : null;
    return new BucketTable(Network.CARD, byClient, buckets, all, search);
  }

  private void divide(KernelHost host, boolean byClient, int... weights) {
    Map<BucketTable, Set<Target>> tables = new HashMap<>();
    IPS.forEach(
        ip ->
            tables
                .computeIfAbsent(table(host, ip, byClient, weights), _ -> new HashSet<>())
                .add(new Target(ip, null)));
    write(host, tables);
  }

  private static void write(KernelHost host, Map<BucketTable, Set<Target>> tables) {
    List<String> before = hookSets(host);
    host.worker.ask(new BucketRequest.Divide(tables, TTL_MAX, 600));
    long families =
        tables.values().stream()
            .flatMap(Set::stream)
            .map(it -> it.ip().isIpv6())
            .distinct()
            .count();
    soon()
        .untilAsserted(
            () ->
                assertThat(hookSets(host))
                    .as("%s", host.worker.problems())
                    .hasSize((int) families)
                    .noneMatch(before::contains));
  }

  private static List<String> hookSets(KernelHost host) {
    String sets = host.run("nft", "--terse", "list sets");
    return Pattern.compile("set ips-\\w+ ")
        .matcher(sets)
        .results()
        .map(MatchResult::group)
        .toList();
  }

  private List<Served> connect(int count) {
    return servers.connect(client, TEXTS, NamedServers.PORT, count);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSampleOfHandshakesNamesTheHostThatServesEach(boolean byClient) {
    KernelHost owner = hosts.getFirst();
    divide(owner, byClient, 1, 1, 1);
    Map<String, String> served = new HashMap<>();
    for (Served each : connect(40)) {
      var from = new ServiceIp(each.socket().getLocalAddress());
      served.put(from + " " + each.socket().getLocalPort(), each.node());
    }
    List<Handshake> sampled =
        soon()
            .until(
                () ->
                    owner.all(BucketReport.Handshakes.class).stream()
                        .flatMap(it -> it.sample().stream())
                        .toList(),
                it -> it.size() > served.size() / 2);
    assertThat(sampled)
        .allMatch(Handshake::completed)
        .allMatch(it -> it.node().equals(served.get(it.client() + " " + it.clientPort())));
  }

  @Test
  void flowsFollowTheWeightsAndSurviveEveryChangeOfThem() throws IOException {
    divide(hosts.getFirst(), false, 1, 2, 1);
    List<Served> open = connect(400);
    assertThat(NamedServers.count(open)).containsOnlyKeys("n1", "n2", "n3");
    assertThat(NamedServers.count(open).get("n2")).isBetween(140L, 260L);

    Map<DatagramSocket, String> flows = new HashMap<>();
    for (int i = 0; i < 60; i++) {
      DatagramSocket flow = servers.flow(client, TEXTS.get(i % 2));
      flows.put(flow, NamedServers.ask(flow, 64));
    }
    assertThat(Set.copyOf(flows.values())).hasSize(3);

    // Another owner has the same buckets, also for fragments.
    divide(hosts.get(2), false, 1, 2, 1);
    routeTo(hosts.get(2));
    for (var flow : flows.entrySet()) {
      assertThat(NamedServers.ask(flow.getKey(), 5_000)).isEqualTo(flow.getValue());
    }

    // The tables of n1 and n3 now contradict each other.
    divide(hosts.getFirst(), false, 0, 0, 1);
    divide(hosts.get(2), false, 1, 0, 0);
    assertThat(open).allMatch(it -> it.echoes(1));
    assertThat(NamedServers.count(connect(20))).containsOnlyKeys("n1");

    divide(hosts.get(2), true, 1, 1, 1);
    assertThat(
            NamedServers.count(servers.connect(client, TEXTS.subList(0, 1), NamedServers.PORT, 20)))
        .hasSize(1);
    assertThat(open).allMatch(it -> it.echoes(1));
    assertThat(hosts.get(2).ruleset().lines().filter(it -> it.contains("chain buckets-")))
        .hasSize(2);
  }

  @Test
  void udpFlowsStayWithANodeForAsLongAsItServes() throws IOException {
    assertUdpFlowsStay();
  }

  private void assertUdpFlowsStay() throws IOException {
    buckets = 16;
    hosts.forEach(host -> divide(host, false, 0, 1, 0));
    List<DatagramSocket> old = flows();
    assertThat(serversOf(old)).containsOnly("n2");

    searches = true;
    hosts.reversed().forEach(host -> divide(host, false, 1, 1, 1));
    assertThat(serversOf(old)).containsOnly("n2");
    assertThat(serversOf(flows())).contains("n1", "n3");
    assertLoadsAtBoot(hosts.get(1));

    searchesAll = false;
    // The second write shows that the first has made its copy.
    for (KernelHost host : hosts) {
      divide(host, false, 1, 1, 1);
      divide(host, false, 1, 1, 1);
      host.run("nft", "flush ruleset");
      soon().until(() -> hookSets(host).size() == 2);
    }
    routeTo(hosts.get(2));
    assertThat(serversOf(old)).containsOnly("n2");

    searches = false;
    hosts.forEach(host -> divide(host, false, 1, 0, 0));
    assertThat(serversOf(old)).containsOnly("n1");
    searches = true;
    searchesAll = true;
    hosts.forEach(host -> divide(host, false, 1, 1, 1));
    assertThat(serversOf(old)).containsOnly("n1");
  }

  private List<DatagramSocket> flows() throws IOException {
    List<DatagramSocket> flows = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      flows.add(servers.flow(client, TEXTS.get(i % 2)));
    }
    return flows;
  }

  private static List<String> serversOf(List<DatagramSocket> flows) throws IOException {
    List<String> names = new ArrayList<>();
    for (DatagramSocket flow : flows) {
      names.add(NamedServers.ask(flow, 64));
    }
    return names;
  }

  @Test
  void aClientStaysWithItsNodeAndIsForgottenForOneIpAlone() {
    buckets = 16;
    hosts.forEach(host -> divide(host, true, 0, 1, 0));
    assertThat(NamedServers.count(connect(2))).containsOnlyKeys("n2");
    searches = true;
    hosts.reversed().forEach(host -> divide(host, true, 1, 1, 1_000));
    // The client is idle from before the change until after a flush. The second write follows the
    // copy.
    divide(hosts.get(1), true, 1, 1, 1_000);
    hosts.get(1).run("nft", "flush ruleset");
    soon().until(() -> hookSets(hosts.get(1)).size() == 2);
    assertThat(NamedServers.count(connect(10))).containsOnlyKeys("n2");
    KernelHost holder = hosts.get(1);
    assertLoadsAtBoot(holder);
    write(
        holder,
        Map.of(
            table(holder, IPV4, true, 1, 1, 1),
            Set.of(new Target(ServiceIp.of("192.0.2.99"), null))));
    soon()
        .untilAsserted(
            () ->
                assertThat(holder.run("nft", "list table ip starling_balance-lab"))
                    .doesNotContain(IPV4.text()));
  }

  @Test
  void theOwnerGetsTheRepliesToItsOwnUdpRequests() throws IOException {
    KernelHost owner = hosts.getFirst();
    divide(owner, false, 0, 1, 0);
    servers.start("far", client, NamedServers.PORT, List.of(Plan.CLIENT_IPV4));
    try (var socket = owner.namespace.call(() -> new DatagramSocket(0, IPV4.address()))) {
      socket.connect(new InetSocketAddress(Plan.CLIENT_IPV4, NamedServers.PORT));
      socket.setSoTimeout(LIMIT_MILLIS);
      assertThat(NamedServers.ask(socket, 64)).isEqualTo("far");
    }
  }

  @Test
  void busyConnectionsSurviveAFlushOnEachHost() throws InterruptedException {
    KernelHost owner = hosts.getFirst();
    divide(owner, false, 1, 1, 1);
    List<Served> open = connect(20);
    for (KernelHost host : hosts) {
      // So many flushes fail several repairs in a row.
      String flushes =
          "timeout 0.5 sh -c 'while sleep 0.002; do echo flush ruleset; done' | nft -i >/dev/null";
      Thread reloads = Thread.ofPlatform().start(() -> host.run("sh", "-c", flushes));
      do {
        assertThat(open).allMatch(it -> it.echoes(1));
      } while (reloads.isAlive());
    }
    assertThat(owner.run("tc", "filter", "show", "dev", Network.CARD, "egress")).contains("bpf");
    owner.stop(false);
    soon().until(() -> owner.run("tc", "filter", "show", "dev", Network.CARD, "egress").isBlank());
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete table inet raw", "flush ruleset"})
  void connectionsSurviveTheEndOfANotrackRule(String end) {
    hosts.forEach(host -> host.run("nft", NOTRACK));
    divide(hosts.getFirst(), false, 1, 1, 1);
    List<Served> open = connect(12);
    divide(hosts.getFirst(), false, 0, 0, 1);
    for (KernelHost host : hosts) {
      host.run("nft", end);
      assertThat(open).allMatch(it -> it.echoes(1));
    }
  }

  @Test
  void aKernelWhoseRulesCannotDeleteElementsBalancesAndKeepsConnections() throws IOException {
    System.setProperty(SetDeletion.PROPERTY, "false");
    try {
      IntStream.range(0, 3)
          .forEach(i -> hosts.get(i).forward(hosts.get(i).hops(3, hosts.get((i + 1) % 3), null)));
      assertUdpFlowsStay();
      assertThat(hosts.getFirst().run("nft", "--terse", "list ruleset"))
          .contains("ms }")
          .doesNotContain("delete @");
      routeTo(hosts.getFirst());
      connectionsSurviveTheEndOfANotrackRule("delete table inet raw");
    } finally {
      System.clearProperty(SetDeletion.PROPERTY);
    }
  }

  @Test
  void aClientsResetReachesAnUntrackedSocketWhoseBucketHasMoved() throws IOException {
    hosts.forEach(host -> host.run("nft", NOTRACK));
    divide(hosts.getFirst(), false, 0, 1, 0);
    List<Served> open = connect(2);
    divide(hosts.getFirst(), false, 0, 0, 1);
    for (Served each : open) {
      each.socket().setSoLinger(true, 0);
      each.socket().close();
    }
    soon().untilAsserted(() -> assertThat(hosts.get(1).run("ss", "-Htn")).isBlank());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void icmpErrorsAndRepliesToOutgoingConnectionsReachTheirHost(boolean notrack) throws IOException {
    String raw =
        "table inet raw {"
            + " chain o { type filter hook output priority raw; udp dport 7100 notrack; }; }";
    hosts.stream().filter(_ -> notrack).forEach(host -> host.run("nft", raw));
    divide(hosts.getFirst(), false, 0, 1, 0);
    KernelHost far = hosts.get(2);
    for (ServiceIp ip : IPS) {
      try (ServerSocket listener = client.call(() -> new ServerSocket(PORT));
          Socket out = far.namespace.call(() -> SocketChannel.open().socket());
          DatagramSocket udp = far.namespace.call(() -> new DatagramSocket(0, ip.address()))) {
        InetAddress peer =
            servers
                .connect(client, List.of(ip.text()), NamedServers.PORT, 1)
                .getFirst()
                .socket()
                .getLocalAddress();
        out.bind(new InetSocketAddress(ip.address(), 0));
        out.connect(new InetSocketAddress(peer, listener.getLocalPort()), LIMIT_MILLIS);

        udp.connect(new InetSocketAddress(peer, PORT));
        udp.setSoTimeout(LIMIT_MILLIS);
        udp.send(new DatagramPacket(new byte[1], 1));
        assertThatThrownBy(() -> udp.receive(new DatagramPacket(new byte[1], 1)))
            .isInstanceOf(PortUnreachableException.class);
      }
    }
  }

  @Test
  void eachPortHasItsOwnNodesAndTheTableSurvivesAFirewallsReload() throws InterruptedException {
    KernelHost owner = hosts.getFirst();
    // The listing of the ruleset must fit a pipe.
    buckets = 16;
    for (KernelHost host : hosts) {
      IntStream.of(1, 2)
          .forEach(i -> servers.start(host.node, host.namespace, NamedServers.PORT + i, List.of()));
    }
    Map<BucketTable, Set<Target>> tables = new HashMap<>();
    for (ServiceIp ip : IPS) {
      tables.put(
          table(owner, ip, false, 0, 1, 0),
          Set.of(new Target(ip, new Balance.Port(false, NamedServers.PORT))));
      tables.put(
          table(owner, ip, true, 0, 0, 1),
          Set.of(new Target(ip, new Balance.Port(false, NamedServers.PORT + 1))));
    }
    tables.put(
        table(owner, IPV4, false, 1, 1, 1), Set.of(new Target(ServiceIp.of("192.0.2.99"), null)));
    write(owner, tables);
    Supplier<List<Set<String>>> byPort =
        () ->
            IntStream.range(0, 3)
                .mapToObj(
                    i ->
                        NamedServers.count(servers.connect(client, TEXTS, NamedServers.PORT + i, 8))
                            .keySet())
                .toList();
    List<Set<String>> expected = List.of(Set.of("n2"), Set.of("n3"), Set.of("n1"));
    assertThat(byPort.get()).isEqualTo(expected);

    String saved = assertLoadsAtBoot(owner);
    for (String reload : List.of("flush ruleset\n", "flush ruleset\n" + saved)) {
      Command.run(owner.namespace.command(List.of("nft", "-f", "-")), reload);
      soon().untilAsserted(() -> assertThat(byPort.get()).isEqualTo(expected));
    }
    assertThat(owner.worker.problems()).isEmpty();

    owner.stop(true);
    soon().untilAsserted(() -> assertThat(owner.ruleset()).isEmpty());
  }

  @Test
  void aSpeakerThatStartsWithoutTheSettingRemovesTheTable() throws InterruptedException {
    KernelHost old = hosts.getFirst();
    divide(old, false, 0, 1, 0);
    old.worker.close(System.nanoTime());

    var next = new KernelHost(old.node, old.namespace, false);
    opened.add(() -> next.worker.close(System.nanoTime()));
    next.worker.begin();
    next.plan(Set.of());

    soon().until(() -> hookSets(next).isEmpty());
    assertThat(NamedServers.count(connect(4))).containsOnlyKeys("n1");
  }

  @Test
  void aThousandIpsWithTablesOfTheirOwnDelayNoRing() {
    KernelHost owner = hosts.getFirst();
    Map<BucketTable, Set<Target>> tables = new HashMap<>();
    buckets = BucketTable.bucketsFor(1_000);
    for (int i = 0; i < 1_000; i++) {
      ServiceIp ip = i == 0 ? IPV4 : ServiceIp.of("198.18." + i / 250 + "." + i % 250);
      tables.put(
          table(owner, IPV4, false, 1, 1 + i % 40, 1 + i / 40),
          Set.of(
              new Target(ip, new Balance.Port(false, NamedServers.PORT)),
              new Target(ip, new Balance.Port(true, 53))));
    }
    long began = System.nanoTime();
    owner.worker.ask(new BucketRequest.Divide(tables, TTL_MAX, 600));
    owner.forward(owner.hops(3, hosts.get(1), null));
    double ring = Millis.between(began, System.nanoTime());
    List<String> ip = List.of(IPV4.text());
    soon()
        .until(
            () -> NamedServers.count(servers.connect(client, ip, NamedServers.PORT, 4)).size() > 1);
    System.out.println(
        "figures: ring after "
            + ring
            + " ms, 1,000 tables after "
            + Millis.between(began, System.nanoTime())
            + " ms");
    assertThat(owner.worker.problems()).isEmpty();
  }
}
