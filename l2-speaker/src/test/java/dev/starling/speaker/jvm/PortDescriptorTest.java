package dev.starling.speaker.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortDescriptorTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final Path HIGH = Path.of("/proc/self/fd/" + PortDescriptor.NUMBER);

  @ParameterizedTest
  @CsvSource({"INET, 127.0.0.1", "INET6, 127.0.0.1", "INET6, ::1"})
  void duplicatesTheSocketUntilItIsClosed(StandardProtocolFamily family, String ip)
      throws IOException {
    InetAddress bind = InetAddress.ofLiteral(ip);
    DatagramChannel socket = DatagramChannel.open(family).bind(new InetSocketAddress(bind, 0));
    int port = socket.socket().getLocalPort();

    try (var descriptor = new PortDescriptor(bind, port)) {
      descriptor.open();
      socket.close();

      assertThat(HIGH).isSymbolicLink();
      assertThat(isFree(bind, port)).isFalse();
    }
    assertThat(isFree(bind, port)).isTrue();
  }

  @Test
  void ignoresTheSamePortOfAnotherAddress() throws IOException {
    try (var other = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.2"));
        var descriptor = new PortDescriptor(LOOPBACK, other.getLocalPort())) {
      descriptor.open();

      assertThat(HIGH).doesNotExist();
    }
  }

  @Test
  void duplicatesNothingOnceItIsClosed() throws IOException {
    try (var socket = new DatagramSocket(0, LOOPBACK)) {
      var descriptor = new PortDescriptor(LOOPBACK, socket.getLocalPort());
      descriptor.close();
      descriptor.open();

      assertThat(HIGH).doesNotExist();
    }
  }

  private static boolean isFree(InetAddress bind, int port) throws IOException {
    try (var _ = new DatagramSocket(port, bind)) {
      return true;
    } catch (BindException _) {
      return false;
    }
  }
}
