package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.doctor.Diagnosis;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.RequestClient;
import dev.starling.chaos.observe.TcpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Clients behind a stateful router, which joins the service network and the network behind. The
 * nodes have their default routes on the latter, and a strict {@code rp_filter}.
 */
public final class RoutedClients {
  /** The router's addresses on the service network. */
  public static final String GATEWAYS = "10.77.0.253, fd77::1:253";

  public static final int PORT = 7790;

  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** Each state is bound to its link, as in a firewall with zones. */
  private static final String FIREWALL =
      """
      table inet firewall {
        chain forward {
          type filter hook forward priority 0; policy drop;
          ct direction original oifname eth0 accept
          ct direction reply iifname eth0 accept
        }
      }
      """;

  private final Lab lab;

  /** One in another network, and one in the subnet of the nodes' default routes. */
  private final List<Namespace> clients;

  public RoutedClients(Lab lab) {
    this.lab = lab;
    Network network = lab.network();
    Namespace router = network.attach("router", 253);
    network.onSwitch(
        "link add routerb up master back0 type veth peer eth1 netns " + router.name() + "\n");
    router.ip(
        """
        link set eth1 up
        address add 10.78.0.253/16 dev eth1
        address add fd78::253/64 dev eth1
        address add fe80::253/64 dev eth0
        """);
    Command.run(router.command(List.of("nft", "-f", "-")), FIREWALL);
    Namespace office = network.attachBehind("office", 249);
    routeBehind(office, Network.CARD, 249);
    clients = List.of(attachTo(router, "far", "10.79.0.", "fd79::"), office);
    for (String node : lab.plan().nodes()) {
      routeBehind(network.node(node), Network.BACK_CARD, Plan.number(node));
      run(node, "echo 1 >/proc/sys/net/ipv4/conf/eth0/rp_filter");
    }
  }

  private static void routeBehind(Namespace host, String card, int number) {
    host.ip(
        """
        address add fd78::%s/64 dev %s
        route add default via 10.78.0.253
        route add ::/0 via fd78::253
        """
            .formatted(number, card));
  }

  /** Adds a machine whose addresses end in 2, on a cable of its own to {@code router}. */
  public Namespace attachTo(Namespace router, String name, String ipv4, String ipv6) {
    Namespace machine = lab.network().attachBehind(name, 248);
    machine.ip("link del eth0\n");
    run(router, "cd /proc/sys/net; echo 1 >ipv4/ip_forward; echo 1 >ipv6/conf/all/forwarding");
    router.ip(
        """
        link add veth0 up type veth peer eth0 netns %s
        address add %s1/24 dev veth0
        address add %s1/64 dev veth0
        """
            .formatted(machine.name(), ipv4, ipv6));
    machine.ip(
        """
        link set eth0 up
        address add %1$s2/24 dev eth0
        address add %2$s2/64 dev eth0
        route add default via %1$s1
        route add ::/0 via %2$s1
        """
            .formatted(ipv4, ipv6));
    return machine;
  }

  public Namespace far() {
    return clients.getFirst();
  }

  /** Runs a shell script on a node, and returns its output. */
  public String run(String node, String script) {
    return run(lab.network().node(node), script);
  }

  private static String run(Namespace host, String script) {
    return Command.run(host.command(List.of("sh", "-ec", script))).strip();
  }

  /** Returns the rules, routes and tables that a node has for gateways. */
  public String traces(String node) {
    return run(
        node,
        "(ip rule; ip -6 rule; ip route show table all; nft list tables)"
            + " | sed -n '/table 1459999999/{/metric 204[89]/!d}; /proto 146/p; /starling_replies/p'");
  }

  /** Returns the name of the server that answers a TCP request; empty if none does. */
  public static String ask(Namespace client, String ip) {
    return client.call(
        () -> {
          try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(ip, PORT), 400);
            socket.setSoTimeout(400);
            return TcpServer.exchange(socket).getFirst();
          } catch (IOException _) {
            return "";
          }
        });
  }

  /** Asserts that a client on the segment is served, and no routed one. */
  public void assertCutOff(List<String> ips) {
    awaitServed(lab.network().client(), ips, List.of());
    ips.forEach(ip -> assertThat(clients).as(ip).allMatch(client -> ask(client, ip).isEmpty()));
  }

  /** Waits until the routed clients and the one on the segment are served. */
  public void awaitServed(List<String> ips, List<String> servers) {
    clients.forEach(client -> awaitServed(client, ips, servers));
    awaitServed(lab.network().client(), ips, servers);
  }

  /** Waits until each IP serves the client, and each of the {@code servers} has done so. */
  public void awaitServed(Namespace client, List<String> ips, List<String> servers) {
    for (String ip : ips) {
      Set<String> seen = new TreeSet<>();
      Patience.await(
          ip + " serves " + client.name() + " from " + servers,
          LIMIT,
          () -> {
            String server = ask(client, ip);
            seen.add(server);
            return !server.isEmpty() && seen.containsAll(servers);
          },
          () -> seen + "\n" + traces("n1") + "\n" + Steadiness.describe(lab));
    }
  }

  /** Asserts that no request from another network fails during the work. */
  public void assertServedDuring(List<String> ips, Runnable work) {
    long since = System.nanoTime();
    try (var requests = new RequestClient(far(), ips, PORT, RequestClient.SLOW)) {
      work.run();
      long done = System.nanoTime();
      await()
          .atMost(LIMIT)
          .until(() -> requests.endedSince(since).stream().anyMatch(it -> it.nanos() > done));
      assertThat(requests.endedSince(since)).filteredOn(it -> it.failure() != null).isEmpty();
    }
  }

  public void awaitNoTraces(String node) {
    await().atMost(LIMIT).untilAsserted(() -> assertThat(traces(node)).isEmpty());
  }

  public Diagnosis doctor(String node) {
    return Diagnosis.of(
        lab.network().node(node).command(List.of()), lab.files().configuration(node));
  }
}
