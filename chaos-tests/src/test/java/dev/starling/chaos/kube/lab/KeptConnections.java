package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.StreamClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** What clients see of kept connections behind kube-proxy. Each case restores the lab. */
record KeptConnections(KubeLab lab) {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int EACH = 10;

  /** The successor's list of connections is at most 5 s old. */
  private static final int REPLICATED_MILLIS = 6_000;

  /** Runs a case while annotations turn drain and reset on. */
  void annotated(Consumer<KeptConnections> test) {
    annotate("=5m", "=true");
    try {
      await("each node has the table", () -> lab.plan().nodes().stream().allMatch(this::hasTable));
      // Meanwhile the speakers tell one another which IPs they hold.
      lab.awaitSteady();
      test.accept(this);
    } finally {
      annotate("-", "-");
    }
  }

  void surviveADrainAndTheFailback() {
    String owner = lab.plan().firstOwner();
    try (StreamClient onFirst = open(allIps())) {
      lab.kubectl().run("annotate", "node", owner, "starling.dev/drain=true");
      awaitServedBy(lab.plan().nextOwner(), allIps());
      try (StreamClient onNext = open(allIps())) {
        // Each connection sends some bytes meanwhile.
        Patience.pause(1_000);
        lab.kubectl().run("annotate", "node", owner, "starling.dev/drain-");
        awaitServedBy(owner, allIps());

        assertThat(onFirst.broken()).as("broken by the drain").isZero();
        assertThat(onNext.broken()).as("broken by the failback").isZero();
      }
    } finally {
      lab.kubectl().run("annotate", "node", owner, "starling.dev/drain-");
    }
    lab.awaitSteadyAnew();
  }

  void stayWithATerminatingPod() {
    List<String> local = lab.plan().serviceIps();
    String onOwner = "--field-selector=spec.nodeName=" + lab.plan().firstOwner();
    try (StreamClient streams = open(local)) {
      lab.kubectl().run("delete", "pods", onOwner, "--grace-period=120", "--wait=false");
      awaitServedBy(lab.plan().nextOwner(), local);
      // Longer than a drain that finds no connection or no Pod.
      Patience.pause(7_000);

      assertThat(streams.broken()).isZero();
    }
    awaitServedBy(lab.plan().firstOwner(), local);
    lab.awaitSteadyAnew();
  }

  void areResetAfterAPowerCut() {
    String owner = lab.plan().firstOwner();
    List<Socket> waiting = new ArrayList<>();
    for (int i = 0; i < EACH; i++) {
      allIps().forEach(ip -> waiting.add(connect(ip)));
    }
    Patience.pause(REPLICATED_MILLIS);
    long cutNanos = lab.cluster().powerOff(owner);
    try {
      for (Socket socket : waiting) {
        assertThatThrownBy(
                () -> {
                  try (socket) {
                    socket.getInputStream().read();
                  }
                },
                "%s",
                socket)
            .hasMessageContaining("Connection reset");
      }
      System.out.println(
          "figures: all clients woken after " + Duration.ofNanos(System.nanoTime() - cutNanos));
    } finally {
      lab.cluster().boot(owner);
    }
    awaitServedBy(owner, allIps());
    lab.awaitSteadyAnew();
  }

  private Socket connect(String ip) {
    return client()
        .call(
            () -> {
              var socket = new Socket(Proxy.NO_PROXY);
              int millis = (int) LIMIT.toMillis();
              socket.connect(
                  new InetSocketAddress(InetAddress.ofLiteral(ip), Echo.STREAM_PORT), millis);
              socket.setSoTimeout(millis);
              return socket;
            });
  }

  private void annotate(String drain, String reset) {
    lab.kubectl()
        .run(
            "annotate",
            "services",
            Workload.LOCAL,
            Workload.BALANCED,
            "starling.dev/connections-drain" + drain,
            "starling.dev/connections-reset" + reset);
  }

  private boolean hasTable(String node) {
    Namespace host = lab.cluster().network().node(node);
    return Command.run(host.command(List.of("nft", "list", "tables"))).contains("starling-");
  }

  private void awaitServedBy(String node, List<String> ips) {
    for (String ip : ips) {
      List<String> show = client().command(List.of("ip", "neighbour", "show", ip));
      await(
          node + " gets the packets for " + ip,
          () ->
              Command.run(show).contains(Plan.macOf(node))
                  && lab.status(node).filter(it -> it.answersFor(ip)).isPresent());
    }
  }

  private void await(String what, BooleanSupplier reached) {
    Patience.await(
        what,
        LIMIT,
        () -> {
          Patience.pause(100);
          return reached.getAsBoolean();
        },
        lab::describe);
  }

  private StreamClient open(List<String> ips) {
    return StreamClient.echoed(client(), ips, Echo.STREAM_PORT, EACH);
  }

  private List<String> allIps() {
    return List.of(lab.plan().ipv4(), lab.plan().ipv6(), lab.balancedIp());
  }

  private Namespace client() {
    return lab.cluster().network().client();
  }
}
