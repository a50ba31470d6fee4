package dev.starling.netfilter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.arpndp.netlink.NetlinkReplyReader;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.wake.NextHopsCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

class ReplyFuzzTest {
  /** A datagram is refused as malformed, or each result comes from it. */
  @FuzzTest
  void readsOrRefusesAnyDatagram(byte[] bytes) {
    String text = new String(bytes, ISO_8859_1);
    for (ServiceIp ip : List.of(ServiceIp.of("127.0.0.2"), ServiceIp.of("::1"))) {
      read(
          bytes,
          Conntrack.reader(
              ip.isIpv6(),
              Set.of(ip),
              Conntrack.State::isOpen,
              (connection, _) -> {
                assertThat(connection.service()).isEqualTo(ip);
                assertThat(connection.client().isIpv6()).isEqualTo(ip.isIpv6());
                assertThat(connection.state())
                    .isBetween(Conntrack.State.SYN_RECV, Conntrack.State.CLOSE_WAIT);
                assertThat(text)
                    .contains(new String(connection.client().address().getAddress(), ISO_8859_1));
                return true;
              }));
      read(
          bytes,
          TcpSockets.reader(
              Set.of(ip),
              (socket, entry) -> {
                assertThat(TcpSockets.Key.of(entry).id()).hasSize(48);
                assertThat(ip).isIn(socket.local(), socket.remote());
                assertThat(socket.remote().isIpv6()).isEqualTo(socket.local().isIpv6());
                assertThat(text)
                    .contains(new String(socket.remote().address().getAddress(), ISO_8859_1));
                return true;
              }));
    }
    read(
        bytes,
        message -> {
          String name = message.text(message.find(Batch.RULE_CHAIN));
          assertThat(!name.matches("\\p{ASCII}*") || text.contains(name)).isTrue();
          return true;
        });
    read(
        bytes,
        entry -> {
          var _ = TcpSockets.bytesRead(entry);
          return true;
        });
    read(bytes, NextHopsCheck.route(text));
    read(bytes, NextHopsCheck.neighbour(text));
  }

  private static void read(byte[] bytes, NetlinkReplyReader.Reader reader) {
    try {
      assertThat(new NetlinkReplyReader(ByteBuffer.wrap(bytes)).read(bytes.length, reader))
          .isTrue();
    } catch (IOException e) {
      assertThat(e).hasMessage("malformed netlink reply");
    }
  }
}
