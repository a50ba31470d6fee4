package dev.starling.speaker.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.starling.membership.KeyFile;
import dev.starling.membership.KeyStretching;
import dev.starling.membership.KeyText;
import dev.starling.membership.MemberId;
import dev.starling.settings.config.Surroundings;
import dev.starling.speaker.loop.EventQueue;
import dev.starling.speaker.loop.MembershipEvents;
import dev.starling.speaker.loop.ScriptedMembership;
import dev.starling.speaker.source.file.FileSource;
import dev.starling.speaker.source.kubernetes.FirstKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With {@code kubernetes.generateKey} the key file may be empty, or lag behind the Secret. */
@Tag("timed")
class EmptyKeyFileTest {
  private static final String FIRST = "TqC3l5wJ9sYvVd0mX2kHfQ8uGb7nZrPa-EoLtIy4_c6";
  private static final String SECOND = "nWq0yqk9Xf7m2cVv5tRb8zLs3hPd6gJe1aUo4iYxQwE";
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir Path folder;
  private int port;
  private Path key;
  private FileSource source;

  @BeforeEach
  void create() throws IOException {
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    key = folder.resolve("key");
    source = new FileSource(settings("true"), Surroundings.named("n1"), InstantSource.system());
  }

  @Test
  void withoutTheSettingAMissingFileIsAFault() throws IOException {
    settings("false");
    assertThat(source.poll(true)).isInstanceOf(FileSource.Outcome.Refused.class);
  }

  @Test
  void theSettingNeedsASecret() throws IOException {
    settings("true, secret: ''");
    var refused = (FileSource.Outcome.Refused) source.poll(true);
    assertThat(refused.faults().getFirst().reveal())
        .contains("is empty, but generateKey needs one");
  }

  @Test
  void aMalformedFileIsAFault() throws IOException {
    Files.writeString(key, "changeme");
    assertThat(source.poll(true)).isInstanceOf(FileSource.Outcome.Refused.class);
  }

  @Test
  void aStaleFileUndoesNoKeyAndIsNoFault() throws IOException {
    List<Throwable> broken = new ArrayList<>();
    var events = new MembershipEvents(new EventQueue(() -> 0, broken::add));
    var membership = new ScriptedMembership(MemberId.of("n1", 1), events);
    var targets =
        new ConfigReloader.Targets(
            membership, _ -> {}, () -> broken.add(new Error("refused")), () -> {}, broken::add);
    var empty = (FileSource.Outcome.Applied) source.poll(true);
    assertThat(empty.keys()).isEmpty();
    var first = new FileSource.Outcome.Applied(empty.config(), List.of(new KeyText(FIRST)));
    var stretching = new KeyStretching("c");
    try (var reloader =
        new ConfigReloader(source, first.keys(), stretching, targets, InstantSource.system())) {
      reloader.poll(true);
      reloader.applySecret(KeyFile.single(SECOND));
      for (String text : List.of("", FIRST, "", SECOND)) {
        Files.writeString(key, text);
        reloader.poll(true);
      }
      Files.delete(key);
      reloader.poll(true);
      assertThat(reloader.status().faults()).isEmpty();
      assertThat(reloader.followsSecret()).as("so that autoRotate goes on").isTrue();
    }
    assertThat(membership.installed())
        .containsExactly(stretching.ring(List.of(new KeyText(SECOND))));
    assertThat(broken).isEmpty();
  }

  @Test
  void withoutTheApiServerASpeakerSaysSoAndTakesTheKeyFromTheFile() throws IOException {
    var api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    api.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(503, -1);
          exchange.close();
        });
    api.start();
    Files.writeString(
        folder.resolve("kubeconfig"),
        """
        clusters: [{name: c, cluster: {server: "http://127.0.0.1:%s"}}]
        users: [{name: u, user: {token: t}}]
        contexts: [{name: x, context: {cluster: c, user: u}}]
        current-context: x
        """
            .formatted(api.getAddress().getPort()));
    source.poll(true);
    var keys = new FutureTask<>(() -> new FirstKey(source).await(() -> false));
    Thread.ofPlatform().daemon().start(keys);
    try {
      await().atMost(LIMIT).ignoreExceptions().until(() -> get("/readyz").contains("read: 503"));
      assertThat(get("/readyz")).startsWith("503 waiting for a key");
      assertThat(get("/healthz")).isEqualTo("200 ok\n");
      assertThat(get("/metrics")).contains("starling_problems{cause=\"key_secret_unreadable\"");

      Files.writeString(key, FIRST);

      assertThat(keys).succeedsWithin(LIMIT).isEqualTo(List.of(new KeyText(FIRST)));
    } finally {
      keys.cancel(true);
      api.stop(0);
    }
  }

  private String get(String path) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    int code = connection.getResponseCode();
    try (InputStream in = code == 200 ? connection.getInputStream() : connection.getErrorStream()) {
      return code + " " + new String(in.readAllBytes(), UTF_8);
    }
  }

  private Path settings(String generateKey) throws IOException {
    return Files.writeString(
        folder.resolve("starling.yaml"),
        """
        bind: 127.0.0.1
        keyFile: key
        http: {port: %s}
        kubernetes: {namespace: here, kubeconfig: '%s', generateKey: %s}
        """
            .formatted(port, folder.resolve("kubeconfig"), generateKey));
  }
}
