package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steps;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The whole life of two Debian hosts behind ufw, with the HAProxy guide's settings. A client runs
 * throughout, and always has requests under way.
 */
@Steps
@Tag("packages")
@Tag("alone")
@SuppressWarnings("NullAway.Init")
class HostLifeIT {
  private static final List<String> NODES = List.of("n1", "n2");
  private static final String SAVE = "echo \"$1\" >/etc/starling/starling.yaml";

  /** The application of a second service runs only on its owner. */
  private static final String DATABASE =
      """
        - name: db
          ips: [192.0.2.101]
          address: owner
          prefer: [n1, n2]
          failback: never
          connections: {drain: 0s}
          gateway: 192.0.2.1
          routes: [{to: 198.51.100.0/24, via: 192.0.2.1}]
          onClaim: [sh, -c, "echo claim $(cat /proc/self/oom_score_adj) >>/root/commands"]
          onRelease: [sh, -c, "echo release >>/root/commands; sh /root/release"]
      """;

  private static final String STATE =
      """
      ip -brief address | sed 's/@[^ ]* *//'; ip -4 route show table all; ip rule; ip -6 rule
      nft list tables | sort; tc qdisc | cut -d' ' -f2,5
      # ufw sets this one only at a boot.
      grep -r --exclude accept_redirects . /proc/sys/net/ipv4/conf
      find /etc /run /usr /var/lib -name '*starling*' -prune ! -path /etc/starling
      """;

  private final Map<String, SystemdHost> hosts = new TreeMap<>();
  private final Map<String, String> before = new TreeMap<>();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private Path home;
  private Path shared;
  private Path disks;
  private String root;
  private Namespace lan;
  private WebClient client;

  @BeforeAll
  void prepareTheHosts(@TempDir Path folder) throws IOException {
    home = Needs.namespaces();
    shared = folder;
    root = Needs.install("chaos-tests/debian-root");
    Shell.in(home)
        .run(
            """
        cp "$(bin/lib/baseline d42ecceb --packages)"/*.deb "$1/baseline.deb"
        bin/package --no-build --no-aot --output "$1"
        """,
            folder);
    String prefix = "stl" + ProcessHandle.current().pid();
    Remains remains = Remains.of(home, prefix);
    opened.push(remains);
    disks = remains.folder();
    lan = Network.build(prefix, Plan.of(2)).client();
    startServers();
    for (String node : NODES) {
      boot(node)
          .run(
              """
          umask 077
          echo 'network: {version: 2, ethernets: {eth0: {dhcp4: true}}}' >/etc/netplan/lan.yaml
          umask 022; netplan apply; touch /root/release
          """);
      on(node).await("ip route | grep default");
      on(node).run(Guide.block("firewalls.md", "ufw") + "ufw --force enable");
      on(node).run(Guide.block("haproxy.md", "Configure HAProxy"));
      before.put(node, on(node).run(STATE));
    }
  }

  /** The client's machine is also the switch, the router, the DHCP server and both web servers. */
  private void startServers() throws IOException {
    lan.ip("link add lan up address 02:00:00:00:00:01 type bridge\n");
    List.of(1, 21, 22).forEach(it -> lan.ip("address add 192.0.2." + it + "/24 dev lan\n"));
    Path settings =
        Files.writeString(
            disks.resolve("dhcp"),
            """
        interface lan
        lease_file %1$s/leases
        pidfile %1$s/dhcp.pid
        option subnet 255.255.255.0
        option router 192.0.2.1
        static_lease 02:00:00:00:00:11 192.0.2.11
        static_lease 02:00:00:00:00:12 192.0.2.12
        """
                .formatted(disks));
    Command.run(lan.command(List.of(root + "/usr/bin/busybox", "udhcpd", settings.toString())));
    HttpServer web = lan.call(() -> HttpServer.create(new InetSocketAddress(8080), 0));
    web.setExecutor(task -> Thread.ofPlatform().daemon().start(task));
    web.createContext(
        "/",
        exchange -> {
          try (exchange) {
            Patience.pause(300);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("the end".getBytes(StandardCharsets.US_ASCII));
          }
        });
    web.start();
    opened.push(() -> web.stop(0));
  }

  @AfterAll
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  @Order(1)
  void theNewestBaselineServes() throws IOException {
    for (SystemdHost host : hosts.values()) {
      host.run("dpkg --install /mnt/baseline.deb");
      host.run(SAVE, settings().replaceAll(".*probePorts.*\n", ""));
      host.run("umask 077; echo the-key-of-this-pair-of-hosts >/etc/starling/key");
      host.run("systemctl enable --now starling");
    }
    awaitHealthy();
    client = new WebClient(lan);
    opened.push(client);
  }

  @Test
  @Order(2)
  void anUpgradeMovesNothing() throws IOException {
    for (SystemdHost host : hosts.values()) {
      String pid = host.unit("MainPID");
      host.run("dpkg --install /mnt/starling_*.deb");
      assertThat(host.unit("MainPID")).isNotIn(pid, "0");
      awaitHealthy();
    }
    on("n2").await("starling status | grep '8404 is not probed'");
    for (SystemdHost host : hosts.values()) {
      host.run(SAVE + "; systemctl reload starling", settings());
    }
    assertThat(client.take()).as(this::journals).containsOnly("n1");
    assertThat(on("n2").run("cat /root/commands")).doesNotContain("claim");
    assertThat(on("n1").unit("OOMScoreAdjust")).isEqualTo("-900");
  }

  @Test
  @Order(3)
  void reapplyingTheNetworkMovesNothing() {
    hosts.values().forEach(host -> host.run(": >/root/commands"));
    for (SystemdHost host : hosts.values()) {
      assertThat(host.run("timeout 60 ip monitor address & netplan apply; sleep 2; kill $!"))
          .containsPattern("Deleted .* 192.0.2.1[12]/24");
      awaitHealthy();
    }
    assertThat(client.take()).as(this::journals).containsOnly("n1");
    NODES.forEach(
        node -> assertThat(on(node).run("cat /root/commands")).as(this::journals).isEmpty());
  }

  @Test
  @Order(4)
  void aRebootOfEachHostFailsNoRequest() throws IOException {
    // A container may lack the capability for the unit's negative score.
    on("n2").run("echo 1 >/proc/$1/oom_score_adj", on("n2").unit("MainPID"));
    reboot("n1");
    assertThat(on("n2").run("cat /root/commands")).as("with the OOM score").isEqualTo("claim 0");
    // Such a command waits for the unit that holds the shutdown.
    on("n2").run("echo 'systemctl stop haproxy && touch /root/stopped' >/root/release");
    on("n2").await("! ss -Htn state established src 192.0.2.100 | grep .");
    reboot("n2");
    on("n2").run("test -e /root/stopped");
    assertThat(client.take()).as(this::journals).containsOnly("n1", "n2");
    on("n2").await("starling status | grep '1 of 1 service ports have passed'");
  }

  @Test
  @Order(5)
  void aPowerCutFailsOverAndTheBootFailsNoRequest() throws IOException {
    assertThat(client.take()).as(this::journals).isSubsetOf(NODES);
    lan.ip("link set n1 nomaster\n");
    on("n1").kill();
    awaitServedBy("n2");
    assertThat(client.take()).contains("n2");
    on("n2").await("journalctl -u starling -b -p warning -o cat | grep '^20.* WARN .*n1'");
    boot("n1");
    awaitHealthy();
    assertThat(client.take()).as(this::journals).containsOnly("n1", "n2");
  }

  @Test
  @Order(6)
  void aPurgeHandsOverAndLeavesTheHostsAsTheyWere() {
    assertThat(on("n1").run(STATE)).contains("arp_ignore:1", "clsact", "starling_replies");
    assertThat(on("n1").run("dpkg --purge starling")).contains("kept the settings and the key");
    awaitServedBy("n2");
    client.close();
    assertThat(client.take()).as(this::journals).isSubsetOf(NODES);
    on("n2").run("dpkg --purge starling");
    NODES.forEach(
        node ->
            assertThat(on(node).run(STATE).lines())
                .containsExactlyInAnyOrderElementsOf(
                    Objects.requireNonNull(before.get(node)).lines().toList()));
  }

  private static String settings() throws IOException {
    return Guide.block("haproxy.md", "Configure Starling") + DATABASE;
  }

  private SystemdHost on(String node) {
    return Objects.requireNonNull(hosts.get(node));
  }

  private SystemdHost boot(String node) throws IOException {
    var variables = Map.of("ROOT", root, "MAC", "02:00:00:00:00:1" + Plan.number(node));
    hosts.put(node, new SystemdHost(home, lan, disks.resolve(node), shared, shared, variables));
    return on(node);
  }

  private void reboot(String node) throws IOException {
    on(node).attempt("systemctl reboot");
    on(node).awaitEnd();
    Files.writeString(disks.resolve(node + "/layers/upper/root/release"), "");
    boot(node);
    awaitHealthy();
  }

  private void awaitHealthy() {
    on("n1").await("starling status --check");
    awaitServedBy("n1");
  }

  private void awaitServedBy(String node) {
    Patience.await(
        "a request that " + node + " serves",
        GuideLab.LIMIT,
        () -> lan.call(WebClient::get).equals(node),
        this::journals);
  }

  private String journals() {
    return hosts.values().stream()
        .map(
            it ->
                it.attempt("journalctl -o short-precise -n 120 -u 'starling*' -u systemd-networkd")
                    .output())
        .collect(Collectors.joining("\n\n"));
  }
}
