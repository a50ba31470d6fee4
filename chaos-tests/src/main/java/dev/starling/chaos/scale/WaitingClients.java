package dev.starling.chaos.scale;

import dev.starling.chaos.Lab;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Idle connections to the lab's service IPs, more than one process may have descriptors. */
final class WaitingClients implements AutoCloseable {
  private static final int PER_PROCESS = 2_500;
  private static final int FIRST_PORT = 7_200;
  private static final String HOLD =
      "ulimit -n 4096; for ((i = 0; i < $2; i++)); do exec {fd}<>/dev/tcp/$0/$1; done; read";

  private final Lab lab;
  private final List<ServerSocket> servers = new ArrayList<>();
  private final List<Command> holders = new ArrayList<>();

  WaitingClients(Lab lab) {
    this.lab = lab;
  }

  /** Connects to each IP in turn. The connections wait in the first owner's accept queues. */
  void connect(int count) {
    List<String> ips = lab.plan().serviceIps();
    for (int made = 0; made < count; made += PER_PROCESS) {
      int port = FIRST_PORT + servers.size();
      int more = Math.min(PER_PROCESS, count - made);
      int all = made + more;
      servers.add(
          lab.network()
              .node(lab.plan().firstOwner())
              .call(() -> new ServerSocket(port, PER_PROCESS)));
      List<String> words =
          List.of(
              "bash",
              "-ec",
              HOLD,
              ips.get(port % ips.size()),
              String.valueOf(port),
              String.valueOf(more));
      holders.add(Command.arm(lab.network().client().command(words)));
      Patience.await(
          all + " connections",
          Duration.ofSeconds(30),
          () -> open() >= all,
          () -> open() + " are open");
    }
  }

  /** Returns how many connections the client's kernel has established. */
  int open() {
    List<List<String>> table =
        lab
            .network()
            .client()
            .call(() -> Files.readAllLines(Path.of("/proc/thread-self/net/snmp")))
            .stream()
            .filter(line -> line.startsWith("Tcp:"))
            .map(line -> List.of(line.split(" ", -1)))
            .toList();
    return Integer.parseInt(table.getLast().get(table.getFirst().indexOf("CurrEstab")));
  }

  @Override
  public void close() throws IOException {
    holders.forEach(Command::close);
    for (ServerSocket server : servers) {
      server.close();
    }
  }
}
