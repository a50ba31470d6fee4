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
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class DeadNodeProberTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final List<ServiceIp> HOST = List.of(new ServiceIp(LOOPBACK));

  @Test
  void anAcceptedConnectionIsAnAnswer() throws IOException, InterruptedException {
    try (ServerSocket kubelet = new ServerSocket(0, 4, LOOPBACK)) {
      assertThat(new DeadNodeProber(_ -> false, kubelet.getLocalPort()).probe(HOST))
          .isEqualTo(new HostProbeResult(Set.of(Way.TCP), Way.TCP));
    }
  }

  @Test
  void aRefusedConnectionIsAnAnswer() throws IOException, InterruptedException {
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(LOOPBACK, 0));

      assertThat(new DeadNodeProber(_ -> true, notListening.getLocalPort()).probe(HOST).answered())
          .isEqualTo(Way.TCP);
    }
  }

  @Test
  void aSingleReplyMayBeASwitchsAndIsNoAnswer() throws IOException, InterruptedException {
    try (ServerSocket kubelet = new ServerSocket(0, 4, LOOPBACK)) {
      Queue<DeadNodeProber> once = new ArrayDeque<>();
      Predicate<InetAddress> stray =
          ip -> {
            Optional.ofNullable(once.poll())
                .ifPresent(it -> it.neighbourAnswered(new ServiceIp(ip)));
            return true;
          };
      var prober = new DeadNodeProber(stray, kubelet.getLocalPort());
      once.add(prober);

      assertThat(prober.probe(HOST).answered()).isEqualTo(Way.TCP);
    }
  }

  @Test
  void aNeighbourThatAnswersGetsNoConnection() throws IOException, InterruptedException {
    try (ServerSocketChannel kubelet = ServerSocketChannel.open()) {
      kubelet.bind(new InetSocketAddress(LOOPBACK, 0)).configureBlocking(false);
      AtomicReference<DeadNodeProber> prober = new AtomicReference<>();
      Predicate<InetAddress> answered =
          ip -> {
            Objects.requireNonNull(prober.get()).neighbourAnswered(new ServiceIp(ip));
            return true;
          };
      var made = new DeadNodeProber(answered, kubelet.socket().getLocalPort());
      prober.set(made);

      assertThat(made.probe(HOST).answered()).isEqualTo(Way.NEIGHBOUR);
      assertThat(kubelet.accept()).isNull();
    }
  }
}
