package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Plan;
import dev.starling.netfilter.Conntrack;
import dev.starling.netfilter.StuckSockets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the speaker's housekeeping must spare, in real kernels. */
@Tag("connections")
@Tag("light")
class LiveConnectionsIT extends KernelCase {
  @Test
  void aSweepOfClosedEntriesSparesAConnectionThatReusesTheirPorts()
      throws ExecutionException, IOException, InterruptedException {
    KernelHost host = start("n1");
    routeTo(host);
    host.run(
        "nft",
        "table ip proxy { chain in { type nat hook prerouting priority -100;"
            + " tcp flags syn tcp dport 80 redirect to "
            + PORT
            + "; }; }");
    var running = new AtomicBoolean(true);
    var sweeps =
        new FutureTask<>(
            () ->
                host.namespace.call(
                    () -> {
                      try (var conntrack = new Conntrack()) {
                        while (running.get()) {
                          conntrack.deleteClosed(KernelHost.IPS);
                        }
                      }
                      return true;
                    }));
    try (ServerSocket listener = host.namespace.call(() -> new ServerSocket(PORT))) {
      Thread.ofPlatform().daemon().start(sweeps);
      client.call(() -> reusePorts(listener));
    } finally {
      running.set(false);
    }
    assertThat(sweeps.get()).isTrue();
  }

  private static boolean reusePorts(ServerSocket listener) throws IOException {
    for (int i = 0; i < 3_000; i++) {
      Socket near = SocketChannel.open().socket();
      near.setSoLinger(true, 0);
      near.setSoTimeout(LIMIT_MILLIS);
      near.bind(new InetSocketAddress(20_000 + i % 20));
      near.connect(new InetSocketAddress(KernelHost.IPV4.address(), 80), LIMIT_MILLIS);
      listener.setSoTimeout(LIMIT_MILLIS);
      try (Socket far = listener.accept();
          near) {
        far.setSoTimeout(LIMIT_MILLIS);
        assertAlive(List.of(new Stream(near, far)));
      }
    }
    return true;
  }

  @Test
  void onlyTheConnectionsThatTheServerDoesNotReadAreAborted() throws IOException {
    KernelHost host = start("n1");
    List<Stream> idle = connect(host);
    List<Stream> slow = connect(host);
    List<Stream> hung = connect(host);
    for (List<Stream> streams : List.of(slow, hung)) {
      for (Stream each : streams) {
        each.client().getOutputStream().write(new byte[] {7, 7});
        KernelHost.soon().until(() -> each.server().getInputStream().available() == 2);
      }
    }
    host.namespace.call(
        () -> {
          try (var stuck = new StuckSockets()) {
            stuck.abort(KernelHost.IPS, 0);
            for (Stream each : slow) {
              assertThat(each.server().getInputStream().read()).isEqualTo(7);
              // A busy connection has the same queue at each look.
              each.client().getOutputStream().write(7);
            }
            stuck.abort(KernelHost.IPS, Duration.ofSeconds(10).toNanos());
          }
          return true;
        });
    assertAlive(idle);
    assertAlive(slow);
    assertReset(hung);
  }

  @Test
  void aConnectionThatHasCrossedTheNewOwnerSurvivesTheMove() throws IOException {
    KernelHost old = start("n1");
    KernelHost next = start("n2");
    old.forward(old.hops(2, next, null));
    // As under br_netfilter, conntrack on n2 sees both directions.
    next.run("sh", "-c", "cd /proc/sys/net; echo 1 | tee ipv4/ip_forward ipv6/conf/all/forwarding");
    next.run(
        "nft",
        "table inet quiet { chain o { type filter hook output priority 0;"
            + " icmp type redirect drop; icmpv6 type nd-redirect drop; }; }");
    next.namespace.ip("addr flush dev lo scope global");
    KernelHost.IPS.forEach(
        ip -> next.namespace.ip("route add " + ip + " via " + old.address(ip.isIpv6())));

    old.namespace.ip(
        "route add %s via %s proto 99%nroute add %s via %s proto 99"
            .formatted(
                Plan.CLIENT_IPV4,
                next.address(false),
                Plan.ipv6Of(Plan.CLIENT),
                next.address(true)));
    routeTo(next);
    List<Stream> streams = connect(old, client);
    assertAlive(streams);

    old.run("sh", "-c", "ip -4 route flush proto 99; ip -6 route flush proto 99");
    next.forward(next.hops(2, old, null));
    addAddresses(next);
    assertAlive(streams);
  }
}
