package dev.starling.chaos.hosts;

import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import dev.starling.chaos.observe.TcpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A network of hosts under systemd, each with a server that tells its name. */
final class SystemdLab {
  private final List<AutoCloseable> resources = new ArrayList<>();

  /** The hosts are in the order of their names in {@link #boot}. */
  record Booted(Network network, List<SystemdHost> hosts) {}

  /** Returns the project's folder, or skips the test if this machine cannot boot a host. */
  static Path needs() {
    Path home = Needs.namespaces();
    Needs.need(Files.exists(Path.of("/usr/lib/systemd/systemd")), "run bin/setup --chaos");
    Needs.need(Shell.in(home).attempt("findmnt -t cgroup2").code() == 0, "no cgroup2 is mounted");
    return home;
  }

  /** Boots the nodes, with {@code packages} as /mnt and {@code hidden} empty. */
  Booted boot(Path home, Plan plan, Path packages, Path hidden, String... nodes)
      throws IOException {
    String prefix = "stl" + ProcessHandle.current().pid();
    Remains remains = Remains.of(home, prefix);
    resources.add(remains);
    Network network = Network.build(prefix, plan);
    List<SystemdHost> hosts = new ArrayList<>();
    for (String node : nodes) {
      resources.add(TcpServer.naming(network.node(node), node));
      Path files = remains.folder().resolve(node);
      hosts.add(new SystemdHost(home, network.node(node), files, packages, hidden));
    }
    return new Booted(network, hosts);
  }

  void close() throws Exception {
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
  }
}
