package dev.starling.kube.deadnode;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.hosts.HostProbeResult;
import dev.starling.kube.deadnode.hosts.HostProbeResult.Way;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class DeadNodeProberTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final List<ServiceIp> HOST = List.of(new ServiceIp(LOOPBACK));

  @Test
  void anAcceptedConnectionIsAnAnswer() throws IOException, InterruptedException {
    try (ServerSocket kubelet = new ServerSocket(0, 4, LOOPBACK)) {
      assertThat(new DeadNodeProber((_, _, _) -> List.of(), kubelet.getLocalPort()).probe(HOST))
          .isEqualTo(new HostProbeResult(Set.of(Way.TCP), Way.TCP));
    }
  }

  @Test
  void aRefusedConnectionIsAnAnswer() throws IOException, InterruptedException {
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(LOOPBACK, 0));

      assertThat(
              new DeadNodeProber(answering(false), notListening.getLocalPort())
                  .probe(HOST)
                  .answered())
          .isEqualTo(Way.TCP);
    }
  }

  @Test
  void aNeighbourThatAnswersGetsNoConnection() throws IOException, InterruptedException {
    try (ServerSocketChannel kubelet = ServerSocketChannel.open()) {
      kubelet.bind(new InetSocketAddress(LOOPBACK, 0)).configureBlocking(false);
      var prober = new DeadNodeProber(answering(true), kubelet.socket().getLocalPort());

      assertThat(prober.probe(HOST).answered()).isEqualTo(Way.NEIGHBOUR);
      assertThat(kubelet.accept()).isNull();
    }
  }

  @Test
  void onlyProbesThatHaveLeftProveASilence() throws InterruptedException {
    // TCP cannot connect to a multicast address, and sends nothing.
    List<ServiceIp> host = List.of(ServiceIp.of("224.0.0.1"));
    var unsent = new CompletableFuture<Boolean>();

    assertThat(new DeadNodeProber(answering(false), 1).probe(host, 1))
        .isEqualTo(new HostProbeResult(Set.of(Way.NEIGHBOUR), null));
    assertThat(new DeadNodeProber((_, _, _) -> List.of(unsent), 1).probe(host, 1))
        .isEqualTo(new HostProbeResult(Set.of(), null));
    assertThat(unsent).isCancelled();
  }

  private static DeadNodeProber.Neighbours answering(boolean answers) {
    return (_, _, _) -> List.of(CompletableFuture.completedFuture(answers));
  }
}
