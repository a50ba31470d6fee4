package dev.starling.chaos.hosts;

import com.sun.net.httpserver.HttpServer;
import dev.starling.chaos.Needs;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Two whole Debian hosts behind ufw, with the HAProxy guide's proxy, and their LAN. The hosts find
 * this build's package in /mnt; {@code -Dpackages=FOLDER} takes that of {@code bin/package}.
 */
final class DebianPair implements Machines, AutoCloseable {
  static final List<String> NODES = List.of("n1", "n2");

  private final Path home = Needs.namespaces();
  private final String prefix = "stl" + ProcessHandle.current().pid();
  private final Remains remains = Remains.of(home, prefix);
  private final Path disks = remains.folder();
  private final Namespace lan = Network.build(prefix, Plan.of(2)).client();
  private final Map<String, SystemdHost> hosts = new TreeMap<>();
  private final Deque<Runnable> stops = new ArrayDeque<>();
  private final Path shared;
  private final Map<String, String> variables = new TreeMap<>();
  private final String root;

  /** The folder {@code shared} appears as /mnt. The options are those of debian-root. */
  DebianPair(Path shared, String... options) {
    this.shared = shared;
    root = Needs.install("chaos-tests/debian-root", options);
    variables.put("ROOT", root);
  }

  /** Makes the hosts unprivileged containers, which boot only once. */
  DebianPair unprivileged() {
    variables.put(SystemdHost.UNPRIVILEGED, "");
    return this;
  }

  /** Boots and configures the hosts, without Starling. */
  void prepare() throws IOException {
    String given = System.getProperty("packages");
    if (given == null) {
      Shell.in(home).run("bin/package --no-build --no-aot --output \"$1\"", shared);
    } else {
      Shell.in(home).run("cp \"$1\"/starling_*.deb \"$2\"", given, shared);
    }
    prepareWithoutPackage();
  }

  void prepareWithoutPackage() throws IOException {
    startServers();
    for (String node : NODES) {
      install(node);
    }
  }

  /** Puts a new machine in the place of one that is off. */
  void replace(String node) throws IOException {
    Shell.in(disks).run("rm -rf --one-file-system \"$1\"", node);
    install(node);
  }

  private void install(String node) throws IOException {
    boot(node);
    on(node)
        .run(
            """
          umask 077
          echo 'network: {version: 2, ethernets: {eth0: {dhcp4: true}}}' >/etc/netplan/lan.yaml
          umask 022; netplan apply
          """);
    host(node).await("ip route | grep default");
    on(node).run(Guide.block("firewalls.md", "ufw") + "ufw --force enable");
    on(node).run(Guide.block("haproxy.md", "Configure HAProxy"));
  }

  /** The client's machine is also the switch, the router, the DHCP server and both web servers. */
  private void startServers() throws IOException {
    lan.ip("link add lan up address 02:00:00:00:00:01 type bridge\n");
    // The first address is the client's, so that the router's can go.
    List.of(21, 22, 1).forEach(it -> lan.ip("address add 192.0.2." + it + "/24 dev lan\n"));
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
    stops.push(() -> web.stop(0));
  }

  /** Starts a client that runs until it or the pair is closed. */
  SteadyClient startClient() {
    return startClient(WebClient::get);
  }

  SteadyClient startClient(Supplier<String> request) {
    var client = new SteadyClient(lan, request);
    stops.push(client::close);
    return client;
  }

  void boot(String node) throws IOException {
    variables.put("MAC", "02:00:00:00:00:1" + Plan.number(node));
    hosts.put(node, new SystemdHost(home, lan, disks.resolve(node), shared, shared, variables));
  }

  void cutPower(String node) {
    lan.ip("link set " + node + " nomaster\n");
    host(node).kill();
  }

  /**
   * Returns the folder with the files that a host has written. Change it only while that is off.
   */
  Path disk(String node) {
    return disks.resolve(node + "/layers/upper");
  }

  /** Returns the client's machine, whose bridge {@code lan} has the router's address. */
  Namespace lan() {
    return lan;
  }

  SystemdHost host(String node) {
    return Objects.requireNonNull(hosts.get(node), () -> "no host " + node);
  }

  @Override
  public Shell on(String node) {
    return host(node).shell();
  }

  void awaitServedBy(String node) {
    Patience.await(
        "a request that " + node + " serves",
        GuideLab.LIMIT,
        () -> lan.call(WebClient::get).equals(node),
        this::logs);
  }

  @Override
  public String logs() {
    String journal =
        "journalctl -o short-precise -n 120 -u 'starling*' -u keepalived -u systemd-networkd";
    return hosts.values().stream()
        .map(it -> it.attempt(journal).output())
        .collect(Collectors.joining("\n\n"));
  }

  @Override
  public void close() {
    stops.forEach(Runnable::run);
    remains.close();
  }
}
