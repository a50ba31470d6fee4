package dev.starling.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.status.control.ControlReply;
import dev.starling.status.control.ControlReply.Pauses;
import dev.starling.status.control.ControlRequest;
import dev.starling.status.control.Lines;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands {@code pause} and {@code resume}, against a control socket with given replies. */
@Tag("timed")
class PauseCommandTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Pauses DONE = new Pauses("", "", List.of(), false);
  private static final Pauses WAITING = new Pauses("", "", List.of("tcp (failing)"), false);

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile String unstored = "";
  @TempDir private Path folder;

  @Test
  void aPauseNamesTheLaterEndOfAnother() throws IOException {
    assertThat(run("pause db --for 1m --name apt", new Pauses("noon", "", List.of(), false)))
        .isZero();

    assertThat(requests).containsExactly("pause 60000/apt db");
    assertThat(out).hasToString("db stays on n1 until noon, because a longer pause is in force.\n");
  }

  @Test
  void aResumeAsksAgainUntilTheChecksPass() throws IOException {
    assertThat(run("resume db", WAITING, WAITING, DONE)).isZero();

    assertThat(requests).hasSize(3).startsWith("resume 0 db");
    assertThat(requests.getLast()).matches("resume [0-9]{3,} db");
    assertThat(out).hasToString("The checks of db count on n1.\n");
  }

  @Test
  void aResumeWithoutAPauseSaysSo() throws IOException {
    assertThat(run("resume db", new Pauses("", "", List.of(), true))).isZero();

    assertThat(out).hasToString("db was not paused; its checks count on n1.\n");
  }

  @Test
  void aResumeWhoseChecksFailLeavesThePause() throws IOException {
    assertThat(run("resume db --timeout 300ms", WAITING)).isEqualTo(3);

    assertThat(requests).allMatch(it -> it.startsWith("resume "));
    assertThat(out.toString()).contains("db stays paused", "tcp (failing)", "--force");
  }

  @Test
  void aForcedResumeNamesThePauseThatRemains() throws IOException {
    assertThat(run("resume db --force", new Pauses("noon", "apt", List.of(), false))).isZero();

    assertThat(requests).containsExactly("pause 0 db");
    assertThat(out.toString()).contains("until noon; 'starling resume db --name apt' ends it");
  }

  @Test
  void aChangeThatIsNotStoredSucceedsWithAWarning() throws IOException {
    unstored = "cannot update file: No space left on device";

    assertThat(run("resume db", DONE)).isZero();
    assertThat(err.toString()).contains("would not outlast a restart: " + unstored);
  }

  /** Runs a command line. The socket repeats the last of its replies. */
  private int run(String line, Pauses... replies) throws IOException {
    try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(folder.resolve(ControlRequest.SOCKET_NAME)));
      Thread.ofPlatform().daemon().start(() -> serve(server, replies));
      var starling = new Starling(_ -> 0, _ -> null, "1", new DefaultFile(folder.resolve("none")));
      String[] arguments = (line + " --control-dir " + folder).split(" ", -1);
      return starling.run(new Console(new PrintWriter(out), new PrintWriter(err)), arguments);
    }
  }

  private void serve(ServerSocketChannel server, Pauses... replies) {
    var speaker = new ControlReply.Speaker("n1", "shop", "127.0.0.1", 1);
    for (int i = 0; server.isOpen(); i++) {
      try (SocketChannel client = server.accept()) {
        requests.add(
            new String(Lines.read(client, ControlRequest.MAX_BYTES, LIMIT), UTF_8).strip());
        Pauses pauses = replies[Math.min(i, replies.length - 1)];
        Lines.write(
            client,
            Json.bytes(new ControlReply(speaker, "", Map.of(), unstored, pauses, List.of())),
            LIMIT);
      } catch (IOException _) {
        // The test has closed the socket.
      }
    }
  }
}
