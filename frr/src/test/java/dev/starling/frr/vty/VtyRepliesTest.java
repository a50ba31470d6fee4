package dev.starling.frr.vty;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.starling.frr.state.FrrState.BfdState;
import dev.starling.frr.state.FrrState.SessionState;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The seeds of the fuzz test are replies of FRR 8.4 and 10.3 in {@code FrrAdapterIT}. */
class VtyRepliesTest {
  @ParameterizedTest
  @ValueSource(strings = {"8", "10"})
  void readsADualStackSessionAndItsBfd(String version) throws IOException {
    SessionState session = get(VtyReplies.sessions(seed("neighbors-" + version)), "fd00:2::1");
    assertThat(session.isEstablished()).isTrue();
    assertThat(session.prefixesSent()).isEqualTo(2);
    assertThat(session.lastError()).isEmpty();
    assertThat(session.received().get("keepalive")).isPositive();
    BfdState bfd =
        get(VtyReplies.bfd(seed("bfd-" + version), seed("counters-" + version)), "10.8.0.2");
    assertThat(bfd.isUp()).isTrue();
    assertThat(bfd.diagnostic()).isEmpty();
    assertThat(bfd.upEvents()).isPositive();
    assertThat(bfd.packetsReceived()).isPositive();
  }

  @Test
  void theLastErrorHasFrrsWordsWithoutControlCharacters() throws IOException {
    String reply =
        """
        {"eth0": {"bgpState": "Idle", "lastResetDueTo": "Notification received",
                  "lastNotificationReason": "Bad Peer AS\\u001b"}}
        """;
    assertThat(get(VtyReplies.sessions(reply), "eth0").lastError())
        .isEqualTo("Notification received: Bad Peer AS?");
  }

  @Test
  void anUnnumberedBfdSessionHasTheNameOfItsInterface() throws IOException {
    String reply =
        """
        [{"peer": "fe80::1", "interface": "eth0", "status": "down",
          "remote-diagnostic": "administratively down"}]
        """;
    assertThat(get(VtyReplies.bfd(reply, "[]"), "eth0").isShutDown()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "% BGP instance not found", "7", "{\"a\":{", "[[1,"})
  void refusesWhatIsNoState(String reply) {
    assertThatIOException().isThrownBy(() -> VtyReplies.sessions(reply));
  }

  @Test
  @Tag("exhaustive")
  void everyPrefixAndFlippedBitIsReadOrRefused() throws IOException {
    String reply = seed("bfd-10");
    for (int i = 0; i < reply.length(); i++) {
      RepliesCheck.check(reply.substring(0, i));
      for (int bit = 0; bit < 7; bit++) {
        char flipped = (char) (reply.charAt(i) ^ (1 << bit));
        RepliesCheck.check(reply.substring(0, i) + flipped + reply.substring(i + 1));
      }
    }
  }

  private static <T> T get(Map<String, T> states, String peer) {
    return Objects.requireNonNull(states.get(peer), peer);
  }

  private static String seed(String name) throws IOException {
    String path = "VtyRepliesFuzzTestInputs/readsOrRefusesAnyReply/" + name + ".json";
    try (InputStream input =
        Objects.requireNonNull(VtyRepliesTest.class.getResourceAsStream(path))) {
      return new String(input.readAllBytes(), UTF_8);
    }
  }
}
