package dev.starling.frr.vty;

import static dev.starling.frr.vty.FakeDaemon.ACCEPTED;
import static dev.starling.frr.vty.FakeDaemon.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("timed")
class VtyTest {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  @TempDir Path folder;

  @Test
  void aPipelineLargerThanTheSocketsBuffersKeepsItsOrder() throws IOException {
    List<String> commands = IntStream.range(0, 1_000).mapToObj(i -> "x".repeat(999) + i).toList();
    try (var _ = daemon(command -> command + (command.endsWith("7") ? REFUSED : ACCEPTED));
        Vty vty = connect(PATIENCE)) {
      assertThat(vty.send(commands))
          .isEqualTo(
              commands.stream().map(each -> new Vty.Reply(!each.endsWith("7"), each)).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, '\n', '\r', '\t', 0x1b, 0x7f, 0x85, 0x100})
  void aCommandWithAControlCharacterIsNotSent(int character) throws IOException {
    try (FakeDaemon daemon = daemon(_ -> ACCEPTED);
        Vty vty = connect(PATIENCE)) {
      String tooLong = "x".repeat(Vty.COMMAND_MAX + 1);
      assertThat(vty.send(List.of("a", "b" + (char) character + "c", tooLong, "d")))
          .extracting(Vty.Reply::accepted)
          .containsExactly(true, false, false, true);
      assertThat(daemon.commands).containsExactly("a", "d");
    }
  }

  @Test
  void aSilentDaemonMissesTheDeadline() throws IOException {
    assertFails("half a reply\0\0", Duration.ofMillis(50), "no reply within 50 ms");
  }

  @Test
  void anEndlessReplyIsCutOff() throws IOException {
    assertFails("x".repeat(Vty.REPLY_BYTES_MAX + 1), PATIENCE, "its reply is longer than");
  }

  @Test
  void aSurplusReplyIsAnError() throws IOException {
    assertFails(ACCEPTED + ACCEPTED, PATIENCE, "a reply without a command");
  }

  private void assertFails(String reply, Duration patience, String message) throws IOException {
    try (var _ = daemon(_ -> reply);
        Vty vty = connect(patience)) {
      assertThatThrownBy(() -> vty.send("password secret"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(message)
          .hasMessageNotContaining("secret");
    }
  }

  private FakeDaemon daemon(UnaryOperator<String> replies) throws IOException {
    return new FakeDaemon(folder.resolve("vty"), replies);
  }

  private Vty connect(Duration patience) throws IOException {
    return Vty.connect(folder.resolve("vty"), patience);
  }
}
