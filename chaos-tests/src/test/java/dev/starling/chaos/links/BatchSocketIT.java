package dev.starling.chaos.links;

import static dev.starling.chaos.links.KernelHost.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.chaos.netns.Patience;
import dev.starling.membership.jgroups.HeartbeatSocket;
import dev.starling.speaker.jvm.BatchSocket;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The second socket on the cluster port, with a real kernel. */
@Tag("connections")
@Tag("light")
class BatchSocketIT extends KernelCase {
  private record Arrival(InetSocketAddress source, int length, long nanos) {}

  private final List<InetAddress> refusals = new CopyOnWriteArrayList<>();

  private DatagramSocket bind(InetSocketAddress address) throws IOException {
    DatagramSocket socket = client.call(() -> new DatagramSocket(address));
    opened.add(socket);
    socket.setSoTimeout(LIMIT_MILLIS);
    return socket;
  }

  private HeartbeatSocket join(InetSocketAddress address) {
    HeartbeatSocket socket = client.call(() -> BatchSocket.open(address, refusals::add));
    opened.add(socket);
    return socket;
  }

  private static List<Arrival> read(HeartbeatSocket socket) {
    List<Arrival> all = new ArrayList<>();
    socket.read((source, _, length, nanos) -> all.add(new Arrival(source, length, nanos)));
    return all;
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "::1"})
  void markedDatagramsWaitWithTheirTimeAndAFloodSparesTheOthers(String ip) throws IOException {
    var local = new InetSocketAddress(ip, PORT);
    var remote = new InetSocketAddress(ip, PORT + 1);
    DatagramSocket first = bind(local);
    DatagramSocket peer = bind(remote);
    HeartbeatSocket second = join(local);
    var marked = new DatagramPacket(new byte[] {HeartbeatSocket.MARK, 7}, 2, local);

    // The first readings only compare the clocks.
    soon()
        .untilAsserted(
            () -> {
              long before = System.nanoTime();
              peer.send(marked);
              Patience.pause(20);
              long reading = System.nanoTime();
              List<Arrival> all = read(second);
              assertThat(all).extracting(Arrival::source).containsExactly(remote);
              assertThat(all.getFirst().nanos()).isBetween(before, reading);
            });

    for (int i = 0; i < 2_000; i++) {
      peer.send(marked);
    }
    peer.send(new DatagramPacket(new byte[3], 3, local));
    var urgent = new DatagramPacket(new byte[9], 9);
    first.receive(urgent);
    assertThat(urgent.getLength()).isEqualTo(3);
    assertThat(read(second)).hasSizeBetween(16, 64).allMatch(it -> it.length() == 2);
    assertThatThrownBy(() -> bind(local)).hasRootCauseInstanceOf(BindException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "::1"})
  void aFailedDatagramSparesTheRestAndAClosedPortIsReported(String ip) throws IOException {
    var local = new InetSocketAddress(ip, PORT);
    bind(local);
    DatagramSocket peer = bind(new InetSocketAddress(ip, PORT + 1));
    HeartbeatSocket second = join(local);

    for (int port : List.of(PORT + 2, 0, PORT + 1)) {
      assertThat(second.queue(local.getAddress(), port, new byte[] {7})).isTrue();
    }
    assertThat(second.flush()).isOne();

    var packet = new DatagramPacket(new byte[2], 2);
    peer.receive(packet);
    assertThat(packet.getData()).containsExactly(HeartbeatSocket.MARK, (byte) 7);
    assertThat(packet.getSocketAddress()).isEqualTo(local);
    soon().untilAsserted(() -> assertThat(refusals).containsExactly(local.getAddress()));
  }
}
