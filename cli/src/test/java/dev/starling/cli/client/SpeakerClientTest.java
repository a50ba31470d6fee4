package dev.starling.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("timed")
class SpeakerClientTest {
  @ParameterizedTest
  @CsvSource({
    "Starling-Waiting, without a key: It is empty., the speaker is without a key",
    "Other, without a key: It is empty., answers 503"
  })
  void aSpeakerWithoutAKeyIsKnownByItsHeaderOrTheWordsOfTheLastRelease(
      String header, String body, String message) throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().set(header, "key_secret_unreadable");
            exchange.sendResponseHeaders(503, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    try {
      var client =
          new SpeakerClient(List.of("127.0.0.1:" + server.getAddress().getPort()), _ -> {});

      assertThatThrownBy(() -> client.get("/status")).hasMessageContaining(message);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aSpeakerThatNeedsSecondsForItsReplyIsHeard()
      throws ExecutionException, IOException, InterruptedException {
    try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      server.setSoTimeout(30_000);
      var client = new SpeakerClient(List.of("127.0.0.1:" + server.getLocalPort()), _ -> {});
      var body = new FutureTask<>(() -> client.get("/status"));
      Thread.ofPlatform().daemon().start(body);
      try (Socket speaker = server.accept()) {
        assertThatThrownBy(() -> body.get(3_300, TimeUnit.MILLISECONDS))
            .isInstanceOf(TimeoutException.class);
        speaker
            .getOutputStream()
            .write(
                "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}".getBytes(StandardCharsets.UTF_8));
        assertThat(body.get()).asString(StandardCharsets.UTF_8).isEqualTo("{}");
      }
    }
  }
}
