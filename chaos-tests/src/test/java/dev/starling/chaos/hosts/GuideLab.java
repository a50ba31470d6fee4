package dev.starling.chaos.hosts;

import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The machines of a worked guide, each a {@code chaos-tests/light-host} with the manual's
 * addresses: n1 has 192.0.2.11, n2 192.0.2.12, and so on. The client has 192.0.2.1, and is their
 * gateway.
 */
final class GuideLab implements Machines, AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(90);
  static final String CLIENT = "the client";

  private final Path home = Needs.lab();
  private final String servers = Needs.install("chaos-tests/servers");
  private final String prefix = "stl" + ProcessHandle.current().pid();
  private final Remains remains = Remains.of(home, prefix);
  private final Map<String, Shell> machines = new LinkedHashMap<>();
  private final Plan plan;
  private final Network network;

  GuideLab(int nodes) {
    plan = Plan.of(nodes);
    network = Network.build(prefix, plan);
  }

  /** Starts the machines, and gives the nodes a common key. */
  void boot() throws IOException {
    machines.put(CLIENT, boot(network.client(), "192.0.2.1"));
    for (String node : plan.nodes()) {
      Shell host = boot(network.node(node), "192.0.2.1" + Plan.number(node));
      host.run("ip route add default via 192.0.2.1");
      host.run("umask 077; echo the-key-of-the-guides-lab >/etc/starling/key");
      machines.put(node, host);
    }
  }

  private Shell boot(Namespace namespace, String address) throws IOException {
    Path folder = Files.createDirectories(remains.folder().resolve(namespace.name()));
    String script = home.resolve("chaos-tests/light-host").toString();
    new ProcessBuilder(script, namespace.name(), folder.toString(), servers)
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("log").toFile())
        .start();
    Shell outside = Shell.in(folder);
    Patience.await(
        "the start of " + namespace.name(),
        LIMIT,
        () -> folder.resolve("pid").toFile().length() > 0,
        () -> outside.run("cat log"));
    List<String> enter = new ArrayList<>(List.of("nsenter", "--target", outside.run("cat pid")));
    enter.addAll(List.of("--mount", "--pid", "--net", "--uts", "--ipc", "/usr/bin/env", "-i"));
    enter.add("PATH=/usr/local/bin:/usr/sbin:/usr/bin");
    enter.add("JAVA_HOME=" + System.getProperty("java.home"));
    // Labs that run side by side shorten their speakers' warm-up with this variable.
    enter.add("STARLING_JAVA_OPTS=" + System.getenv().getOrDefault("STARLING_JAVA_OPTS", ""));
    Shell host = new Shell(folder, enter);
    host.run(
        """
        # The lab prepares its nodes for `address: none`, which a new host is not.
        for each in arp_ignore arp_announce; do echo 0 >/proc/sys/net/ipv4/conf/all/$each; done
        ip address flush scope global
        ip address add $1/24 dev eth0
        """,
        address);
    return host;
  }

  /**
   * Puts the distribution's version of PostgreSQL in the place of Debian 12's, as a reader does.
   */
  @Override
  public String adapt(String text) {
    String version = Shell.in(Path.of(servers)).run("ls -v usr/lib/postgresql | tail -n 1");
    return text.replaceAll("(?<=postgresql/|cluster )15\\b", version);
  }

  /** Returns the name that {@link Remains} knows, for whatever else a test creates. */
  String prefix() {
    return prefix;
  }

  /** Returns the speaker's pid as this machine sees it. */
  long speakerPid(String node) {
    long host = Long.parseLong(Shell.in(on(node).folder()).run("cat pid"));
    return ProcessHandle.of(host)
        .orElseThrow()
        .descendants()
        .filter(it -> it.info().command().orElse("").endsWith("/java"))
        .findFirst()
        .orElseThrow()
        .pid();
  }

  Network network() {
    return network;
  }

  @Override
  public Shell on(String machine) {
    return Objects.requireNonNull(machines.get(machine), () -> "no machine " + machine);
  }

  @Override
  public String logs() {
    String tail = "tail -n 40 /var/log/{starling,postgresql}/*.log 2>/dev/null";
    return plan.nodes().stream()
        .map(node -> "\n\n" + node + ":\n" + on(node).attempt(tail).output())
        .collect(Collectors.joining());
  }

  @Override
  public void close() {
    remains.close();
  }
}
