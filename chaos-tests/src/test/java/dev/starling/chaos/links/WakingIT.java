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
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.netfilter.wake.ReplyCapture;
import dev.starling.netfilter.wake.Segments;
import dev.starling.speaker.connections.reset.ResetWorker;
import dev.starling.speaker.core.connections.KernelRequest;
import dev.starling.speaker.status.node.ConnectionsStatus;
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
@Tag("parallel")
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
    worker(owner).ask(new KernelRequest.Replicate(Map.of(id(heir), Set.copyOf(IPS))));
    await()
        .atMost(LIMIT)
        .until(
            () -> new ConnectionsStatus.Reset(0, 4, 0, 0).equals(worker(heir).status().counts()));
    lab.network().onSwitch(Network.cut(owner));
    worker(heir).onView(List.of(id(heir)));
    routeTo(heir);
    for (Connection each : early) {
      each.client.close();
    }
    List<Connection> again = connect(heir, 20_000);

    worker(heir).ask(new KernelRequest.Reset(owner, Set.copyOf(IPS)));
    late.forEach(Connection::assertReset);
    again.addAll(connect(heir, 20_010));

    await()
        .atMost(LIMIT)
        .until(() -> Command.run(host(heir).command(List.of("ss", "-Hanw0"))).isBlank());
    for (Connection each : again) {
      each.assertAlive();
    }
    assertThat(worker(heir).status().counts()).isEqualTo(new ConnectionsStatus.Reset(0, 0, 0, 2));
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
      Socket socket = client.call(() -> SocketChannel.open().socket());
      opened.add(socket);
      socket.setReuseAddress(true);
      socket.setSoLinger(true, 0);
      socket.setSoTimeout((int) LIMIT.toMillis());
      socket.bind(new InetSocketAddress(firstPort + connections.size()));
      socket.connect(new InetSocketAddress(ip.address(), PORT), (int) LIMIT.toMillis());
      ServerSocket server = requireNonNull(servers.get(node));
      server.setSoTimeout((int) LIMIT.toMillis());
      connections.add(new Connection(socket, server.accept()));
      opened.add(connections.getLast().server);
    }
    return connections;
  }

  private void routeTo(String node) {
    client.ip(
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
