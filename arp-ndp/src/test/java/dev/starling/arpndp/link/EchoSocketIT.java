package dev.starling.arpndp.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.arpndp.netns.NetworkNamespace;
import dev.starling.arpndp.netns.Requirements;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Echo requests to a real kernel. */
class EchoSocketIT {
  private NetworkNamespace near;
  private NetworkNamespace far;

  @BeforeAll
  static void require() {
    Requirements.namespaces();
  }

  @BeforeEach
  void connect() {
    near = NetworkNamespace.create();
    far = NetworkNamespace.create();
    near.connect("near", far, "far");
    near.ip("address", "add", "192.0.2.1/24", "dev", "near");
    near.ip("address", "add", "2001:db8::1/64", "dev", "near", "nodad");
    far.ip("address", "add", "192.0.2.2/24", "dev", "far");
    far.ip("address", "add", "2001:db8::2/64", "dev", "far", "nodad");
  }

  @AfterEach
  void disconnect() {
    near.close();
    far.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.", "2001:db8::"})
  void aSocketReadsTheRepliesToItsOwnRequests(String prefix) {
    InetAddress peer = InetAddress.ofLiteral(prefix + 2);
    try (EchoSocket socket = open(prefix + 1, 0x1_8001);
        EchoSocket sameIdentifier = open(prefix + 1, 0x2_8001)) {
      assertThat(socket.send(InetAddress.ofLiteral(prefix + 3), 1)).isTrue();
      assertThat(sameIdentifier.send(peer, 2)).isTrue();
      assertThat(socket.send(peer, 1L << 40)).isTrue();

      assertThat(awaitReplies(socket)).containsExactly(1L << 40);
      assertThat(awaitReplies(sameIdentifier)).containsExactly(2L);
    }
  }

  @Test
  void aRequestThatCannotLeaveAndAClosedSocketProveNoSilence() {
    EchoSocket socket = open("192.0.2.1", 1);
    assertThat(socket.send(InetAddress.ofLiteral("198.51.100.1"), 1)).as("no route").isFalse();
    assertThat(socket.send(InetAddress.ofLiteral("2001:db8::2"), 2)).isFalse();

    socket.close();

    assertThat(socket.send(InetAddress.ofLiteral("192.0.2.2"), 3)).isFalse();
    assertThat(socket.read(_ -> {})).isFalse();
  }

  @Test
  void anAddressOfAnotherHostIsRefused() {
    assertThatThrownBy(() -> open("192.0.2.2", 1)).hasRootCauseInstanceOf(IOException.class);
  }

  private EchoSocket open(String source, long token) {
    return near.call(() -> new EchoSocket(InetAddress.ofLiteral(source), token));
  }

  private static List<Long> awaitReplies(EchoSocket socket) {
    List<Long> numbers = new ArrayList<>();
    for (int i = 0; i < 1_000 && numbers.isEmpty(); i++) {
      LockSupport.parkNanos(5_000_000);
      assertThat(socket.read(numbers::add)).isTrue();
    }
    return numbers;
  }
}
