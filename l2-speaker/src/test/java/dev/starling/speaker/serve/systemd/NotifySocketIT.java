package dev.starling.speaker.serve.systemd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.jna.Function;
import com.sun.jna.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Against a datagram socket of the test's own. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NotifySocketIT {
  private final int receiver = libc("socket", 1, 2, 0);

  @TempDir private Path folder;

  @AfterEach
  void close() {
    libc("close", receiver);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "@"})
  void reachesAPathAndAnAbstractName(String prefix) throws IOException {
    String name = bind(prefix + folder.resolve("notify"));
    assertThat(Files.readString(Path.of("/proc/net/unix"))).contains(" " + name + "\n");
    new NotifySocket(name).send("READY=1\n");
    byte[] buffer = new byte[64];
    int length = libc("recv", receiver, buffer, (long) buffer.length, 0);
    assertThat(new String(buffer, 0, length, UTF_8)).isEqualTo("READY=1\n");
  }

  @Test
  void aFullSocketFailsAndDoesNotBlock() {
    var socket = new NotifySocket(bind(folder.resolve("notify").toString()));
    assertThatIOException()
        .isThrownBy(
            () -> {
              for (int i = 0; i < 100_000; i++) {
                socket.send("WATCHDOG=1\n");
              }
            })
        .withMessageContaining("[11]");
  }

  @Test
  void aMissingSocketAndABadNameAreReported() {
    var missing = new NotifySocket(folder.resolve("missing").toString());
    assertThatIOException().isThrownBy(() -> missing.send("READY=1\n"));
    for (String name : new String[] {"@", "relative", "vsock:2:9", "/" + "x".repeat(107)}) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> NotifySocket.address(name))
          .withMessageContaining("NOTIFY_SOCKET=" + name);
    }
  }

  private String bind(String name) {
    byte[] address = NotifySocket.address(name);
    assertThat(libc("bind", receiver, address, address.length)).isZero();
    return name;
  }

  private static int libc(String function, Object... arguments) {
    return Function.getFunction(Platform.C_LIBRARY_NAME, function).invokeInt(arguments);
  }
}
