package dev.starling.chaos.links;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.netfilter.wake.ReplyCapture;
import dev.starling.netfilter.wake.Segments;
import dev.starling.speaker.connections.reset.ResetWorker;
import dev.starling.status.node.ConnectionsStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The threads that wake clients, against real kernels. The test stands in for core and group. */
@Tag("connections")
@Tag("light")
class WakingIT {
  private static final int PORT = 7_100;
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final List<ServiceIp> IPS =
      List.of(ServiceIp.of("192.0.2.100"), ServiceIp.of("2001:db8::100"));

  /** No node has the IPs. A node drops an unknown ACK, so only the speaker's RST wakes a client. */
  private static String rules(String node) {
    return """
      table inet proxy {
        chain strict {
          type filter hook prerouting priority -150
          ct state new,invalid tcp flags & syn == 0 drop
        }
        chain translate {
          type nat hook prerouting priority -100
          ip daddr 192.0.2.100 dnat ip to %s
          ip6 daddr 2001:db8::100 dnat ip6 to %s
        }
      }
      """
        .formatted(Plan.ipv4Of(node), Plan.ipv6Of(Plan.number(node)));
  }

  private final Lab lab = new Lab(LabSetup.of(2, Needs.lab()));
  private final Namespace client = lab.network().client();
  private final String owner = lab.plan().firstOwner();
  private final String heir = lab.plan().nextOwner();
  private final Map<MemberId, ResetWorker> workers = new ConcurrentHashMap<>();
  private final Map<String, ServerSocket> servers = new HashMap<>();
  private final List<AutoCloseable> opened = new ArrayList<>();

  private record Connection(Socket client, Socket server) {
    void assertReset() {
      assertThatThrownBy(() -> client.getInputStream().read()).hasMessage("Connection reset");
    }

    void assertAborted() {
      assertThatThrownBy(() -> client.getInputStream().read())
          .hasMessage("Software caused connection abort");
    }

    void assertAlive() throws IOException {
      server.getOutputStream().write(7);
      assertThat(client.getInputStream().read()).isEqualTo(7);
    }
  }

  @BeforeEach
  void start() {
    nft(
        client,
        "table inet site { chain in { type filter hook input priority 0;"
            + " ct state invalid drop; }; }");
    for (String node : lab.plan().nodes()) {
      nft(host(node), rules(node));
      servers.put(node, host(node).call(() -> new ServerSocket(PORT)));
      workers.put(
          id(node),
          new ResetWorker(
              (to, payload) -> requireNonNull(workers.get(to)).accept(id(node), payload)));
      worker(node).onView(List.of(id(owner), id(heir)));
      // The thread starts in the namespace of its first request.
      host(node)
          .call(
              Executors.callable(
                  () -> worker(node).ask(new KernelRequest.Replicate(Map.of())), true));
    }
    routeTo(owner);
  }

  @AfterEach
  void stop() throws Exception {
    try (lab) {
      opened.addAll(workers.values());
      opened.addAll(servers.values());
      for (AutoCloseable each : opened) {
        each.close();
      }
    }
  }

  @Test
  void theSuccessorResetsTheDeadConnectionsButNoneThatReusesTheirPorts() throws IOException {
    List<Connection> early = connect(owner, 20_000);
    List<Connection> late = connect(owner, 20_010);
    replicateAndCutPower(4);
    for (Connection each : early) {
      each.client.close();
    }
    List<Connection> again = connect(heir, 20_000);

    resetOwner();
    late.forEach(Connection::assertReset);
    again.addAll(connect(heir, 20_010));

    awaitEnd(heir);
    for (Connection each : again) {
      each.assertAlive();
    }
    awaitCounts(0, 2, 0);
  }

  @Test
  void noOutputChainStopsAResetToANeighbourOrBehindARouter() throws IOException {
    List<Connection> waiting = connect(owner, 20_000);
    // The clients' second addresses are routed, and IPv4 by way of an IPv6 gateway as with BGP.
    client.ip("address add 198.51.100.7/32 dev lo\naddress add 2001:db8:7::7/128 dev lo\n");
    for (String node : lab.plan().nodes()) {
      host(node)
          .ip(
              "route add 198.51.100.7 via inet6 %1$s dev eth0%nroute add 2001:db8:7::7 via %1$s%n"
                  .formatted(Plan.ipv6Of(Plan.CLIENT)));
    }
    waiting.add(connect(client, "198.51.100.7", IPS.getFirst(), owner));
    waiting.add(connect(client, "2001:db8:7::7", IPS.getLast(), owner));
    replicateAndCutPower(4);
    nft(
        host(heir),
        "table inet site { chain out { type filter hook output priority 0;"
            + " meta l4proto tcp drop; }; }");
    host(heir).ip("neighbour flush all\n");
    resetOwner();
    waiting.forEach(Connection::assertReset);
  }

  @Test
  void aClientThatLimitsItsRepliesIsPromptedUntilAllAreReset() throws IOException {
    // The kernel sends between half of this and one and a half times as many replies a second.
    Command.run(
        client.command(List.of("sh", "-c", "echo 8 > /proc/sys/net/ipv4/tcp_challenge_ack_limit")));
    List<Connection> waiting = new ArrayList<>();
    for (int port = 20_000; port < 20_030; port += 2) {
      waiting.addAll(connect(owner, port));
    }
    replicateAndCutPower(waiting.size());
    resetOwner();
    waiting.forEach(Connection::assertReset);
  }

  @Test
  void aClientBehindAFirewallThatDropsThePromptCountsAsUnanswered() throws IOException {
    List<Connection> waiting = connect(owner, 20_000);
    Connection closed = connect(owner, 20_010).getFirst();
    replicateAndCutPower(4);
    nft(client, "flush chain inet site in; add rule inet site in tcp dport 20000 drop");
    closed.client.close();
    resetOwner();
    waiting.getLast().assertReset();
    awaitCounts(0, 4, 1);
  }

  @Test
  void programsOnTheHostsAreWokenWithoutAList() throws IOException {
    List<Connection> toItself = new ArrayList<>();
    List<Connection> fromHeir = new ArrayList<>();
    lab.plan().nodes().forEach(node -> nft(host(node), "flush chain inet proxy translate"));
    addresses(owner, "add");
    route(host(heir), owner);
    for (ServiceIp ip : IPS) {
      toItself.add(connect(host(owner), ip.text(), ip, owner));
      fromHeir.add(connect(host(heir), addressOf(heir, ip), ip, owner));
    }
    wakeLocal(owner);
    wakeLocal(heir);
    awaitCounts(0, 2, 0);
    awaitEnd(heir);
    for (Connection each : List.of(toItself, fromHeir).stream().flatMap(List::stream).toList()) {
      each.assertAlive();
    }

    lab.network().onSwitch(Network.cut(owner));
    addresses(owner, "delete");
    addresses(heir, "add");
    wakeLocal(owner);
    wakeLocal(heir);
    fromHeir.forEach(Connection::assertReset);
    toItself.forEach(Connection::assertAborted);
    assertThat(Command.run(host(heir).command(List.of("ip", "-6", "route"))))
        .doesNotContain("throw");
  }

  @Test
  void aProgramWhoseConnectionIsTranslatedAsByKubeProxyKeepsIt() throws IOException {
    nft(
        host(heir),
        rules(owner).replace("proxy", "local").replace("nat hook prerouting", "nat hook output"));
    route(host(heir), owner);
    List<Connection> translated = new ArrayList<>();
    for (ServiceIp ip : IPS) {
      translated.add(connect(host(heir), addressOf(heir, ip), ip, owner));
    }
    wakeLocal(heir);
    awaitCounts(0, 2, 0);
    awaitEnd(heir);
    for (Connection each : translated) {
      each.assertAlive();
    }
  }

  @Test
  void aStopAbortsTheConnectionsOfTheHostToTheAddressThatItRemoves() throws IOException {
    nft(host(owner), "flush chain inet proxy translate");
    addresses(owner, "add");
    Connection own = connect(host(owner), IPS.getFirst().text(), IPS.getFirst(), owner);
    replicate(1);
    addresses(owner, "delete");
    worker(owner).close();
    own.assertAborted();
  }

  @Test
  void aTickleAloneMakesTheNewOwnersKernelResetTheConnection() throws IOException {
    List<Connection> waiting = connect(owner, 20_000);
    nft(host(heir), "flush chain inet proxy strict");
    // The old owner reaches the client only by a rule for the source address.
    for (ServiceIp ip : IPS) {
      Command.run(
          host(owner).command(List.of("ip", ip.isIpv6() ? "-6" : "-4", "-batch", "-")),
          "rule add pref 1 from " + ip + " lookup main\nrule add pref 2 prohibit\n");
    }
    routeTo(heir);
    worker(owner).ask(new KernelRequest.Wake(Set.copyOf(IPS)));
    waiting.forEach(Connection::assertReset);
  }

  @Test
  void theCaptureSeesNeitherDataNorOtherIpsNorOtherPorts() throws IOException {
    List<Connection> busy = connect(owner, 20_000);
    ServiceIp ip = IPS.getFirst();
    var flows = IntStream.range(20_000, 20_250).mapToObj(port -> Segments.flow(ip, port, PORT));
    try (var capture = host(owner).call(() -> new ReplyCapture(Set.of(ip), flows))) {
      busy.getFirst().client.getOutputStream().write(1);
      connect(owner, 21_000);
      connect(owner, 20_010);
      assertThat(capture.read()).extracting(Segments.Received::syn).containsExactly(true, false);
    }
  }

  /** Connects to each IP, from consecutive ports. */
  private List<Connection> connect(String node, int firstPort) throws IOException {
    List<Connection> connections = new ArrayList<>();
    for (ServiceIp ip : IPS) {
      connections.add(
          connect(client, new InetSocketAddress(firstPort + connections.size()), ip, node));
    }
    return connections;
  }

  private Connection connect(Namespace from, String source, ServiceIp ip, String node)
      throws IOException {
    return connect(from, new InetSocketAddress(ServiceIp.of(source).address(), 0), ip, node);
  }

  private Connection connect(Namespace from, InetSocketAddress source, ServiceIp ip, String node)
      throws IOException {
    Socket socket = from.call(() -> SocketChannel.open().socket());
    opened.add(socket);
    socket.setReuseAddress(true);
    socket.setSoLinger(true, 0);
    socket.setSoTimeout((int) LIMIT.toMillis());
    socket.bind(source);
    socket.connect(new InetSocketAddress(ip.address(), PORT), (int) LIMIT.toMillis());
    ServerSocket server = requireNonNull(servers.get(node));
    server.setSoTimeout((int) LIMIT.toMillis());
    var connection = new Connection(socket, server.accept());
    opened.add(connection.server);
    return connection;
  }

  private void replicate(int connections) {
    worker(owner).ask(new KernelRequest.Replicate(Map.of(id(heir), Set.copyOf(IPS))));
    awaitCounts(connections, 0, 0);
  }

  private void replicateAndCutPower(int connections) {
    replicate(connections);
    lab.network().onSwitch(Network.cut(owner));
    worker(heir).onView(List.of(id(heir)));
    routeTo(heir);
  }

  private void resetOwner() {
    worker(heir).ask(new KernelRequest.Reset(owner, Set.copyOf(IPS), false));
  }

  private void wakeLocal(String node) {
    worker(node).ask(new KernelRequest.WakeLocal(Set.copyOf(IPS)));
  }

  private void awaitCounts(int replicated, int woken, int unanswered) {
    var expected = new ConnectionsStatus.Reset(0, replicated, 0, woken, unanswered);
    await().atMost(LIMIT).until(() -> worker(heir).status().counts(), expected::equals);
  }

  /** A waking has raw sockets only while it lasts. */
  private void awaitEnd(String node) {
    await()
        .atMost(LIMIT)
        .until(() -> Command.run(host(node).command(List.of("ss", "-Hanw0"))).isBlank());
  }

  private void addresses(String node, String verb) {
    IPS.forEach(ip -> host(node).ip("address " + verb + " " + ip + " dev lo noprefixroute\n"));
  }

  private static String addressOf(String node, ServiceIp like) {
    return like.isIpv6() ? Plan.ipv6Of(Plan.number(node)) : Plan.ipv4Of(node);
  }

  private void routeTo(String node) {
    route(client, node);
  }

  private static void route(Namespace from, String node) {
    from.ip(
        "route replace %s via %s%nroute replace %s via %s%n"
            .formatted(
                IPS.getFirst(), Plan.ipv4Of(node), IPS.getLast(), Plan.ipv6Of(Plan.number(node))));
  }

  private static void nft(Namespace namespace, String rules) {
    Command.run(namespace.command(List.of("nft", rules)));
  }

  private Namespace host(String node) {
    return lab.network().node(node);
  }

  private ResetWorker worker(String node) {
    return requireNonNull(workers.get(id(node)));
  }

  private static MemberId id(String node) {
    return MemberId.of(node, 1);
  }
}
