package dev.starling.speaker.apps.health;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.CheckResult;
import dev.starling.core.health.CheckResult.Kind;
import dev.starling.settings.ServiceFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("timed")
class CheckProberTest {
  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "::1"})
  void aBarePortFindsEitherLoopbackAddress(String address)
      throws IOException, InterruptedException {
    CheckProber prober;
    try (ServerSocket server = listen(address)) {
      prober = prober("{tcp: %d}", server);
      assertThat(prober.run()).isEqualTo(CheckResult.PASSED);
    }
    assertThat(prober.run().kind()).isEqualTo(Kind.DOWN);
  }

  @Test
  void aServerOnTheNodesAddressNeedsTheWordBind() throws IOException, InterruptedException {
    try (ServerSocket server = listen(ServiceFiles.BIND)) {
      assertThat(prober("{tcp: %d}", server).run().error().reveal())
          .contains("refused", "bind:" + server.getLocalPort());
      assertThat(prober("{tcp: 'bind:%d'}", server).run()).isEqualTo(CheckResult.PASSED);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          HTTP/1.1 200 OK~~ok              | ''                 | ''
          HTTP/1.0 302~~                   | ''                 | ''
          HTTP/1.1 103 A~B: c~~HTTP/1.1 204 | ''                | ''
          HTTP/1.1 503 Busy~~              | ''                 | HTTP status 503, expected 200-399
          HTTP/1.1 401 No~~                | status: [2xx, 401] | ''
          HTTP/1.1 301 Moved~~             | status: 200        | HTTP status 301, expected 200
          SSH-2.0-OpenSSH~                 | ''                 | the reply is not HTTP/1; check the port, and http or https
          ''                               | ''                 | the server closed the connection without a reply
          """)
  void theStatusDecides(String reply, String options, String error)
      throws IOException, InterruptedException {
    byte[] bytes = reply.replace("~", "\r\n").getBytes(ISO_8859_1);
    try (var server = new ScriptedServer(listen("127.0.0.1"), out -> out.write(bytes))) {
      CheckResult result = prober("{http: 'http://:%d', " + options + "}", server.socket()).run();
      assertThat(result)
          .isEqualTo(error.isEmpty() ? CheckResult.PASSED : CheckResult.failed(error));
    }
  }

  @ParameterizedTest
  @CsvSource({"200, 0, PASSED, PASSED", "503, 1, REPLICA, REPLICA", "404, 2, FAILED, DOWN"})
  void onlyOneAnswerOfARoleCheckMeansAReplica(int status, int code, Kind http, Kind exec)
      throws IOException, InterruptedException {
    byte[] bytes = ("HTTP/1.1 " + status + " -\r\n\r\n").getBytes(ISO_8859_1);
    try (var server = new ScriptedServer(listen("127.0.0.1"), out -> out.write(bytes))) {
      assertThat(prober("{http: 'http://:%d', role: true}", server.socket()).run().kind())
          .isEqualTo(http);
      String check = "{exec: [sh, -c, 'exit " + code + "'], role: true}";
      assertThat(prober(check, server.socket()).run().kind()).isEqualTo(exec);
    }
  }

  @Test
  void theRequestHasPathQueryAndHost() throws IOException, InterruptedException {
    try (var server = new ScriptedServer(listen("127.0.0.1"), ScriptedServer.OK)) {
      prober("{http: 'http://localhost:%d/a?b=c', host: www.example.com}", server.socket()).run();
      assertThat(server.request()).startsWith("GET /a?b=c HTTP/1.1\nHost: www.example.com\n");
    }
  }

  @Test
  void aReplyThatTricklesInFailsAtTheTimeout() throws IOException, InterruptedException {
    ScriptedServer.Reply trickle =
        out -> {
          for (int i = 0; i < 1_000; i++) {
            out.write('H');
            LockSupport.parkNanos(20_000_000);
          }
        };
    try (var server = new ScriptedServer(listen("127.0.0.1"), trickle)) {
      assertThat(prober("{http: 'http://:%d', timeout: 200ms}", server.socket()).run())
          .isEqualTo(CheckResult.failed("no reply within 200 ms"));
    }
  }

  @Test
  void anEndlessBodyIsNotRead() throws IOException, InterruptedException {
    ScriptedServer.Reply endless =
        out -> {
          ScriptedServer.OK.write(out);
          for (int i = 0; i < 1_000_000; i++) {
            out.write(new byte[65_536]);
          }
        };
    try (var server = new ScriptedServer(listen("127.0.0.1"), endless)) {
      long start = System.nanoTime();
      assertThat(prober("{http: 'http://:%d', timeout: 1m}", server.socket()).run())
          .isEqualTo(CheckResult.PASSED);
      assertThat(System.nanoTime() - start).isLessThan(5_000_000_000L);
    }
  }

  @ParameterizedTest
  @CsvSource({"exit 0, PASSED", "exit 1, DOWN", "kill $$, FAILED", "sleep 9, FAILED"})
  void onlyAnExitCodeShowsThatTheApplicationIsDown(String script, Kind kind)
      throws InterruptedException {
    String check = "{exec: [sh, -c, '" + script + "'], timeout: 1s}";
    assertThat(Probers.of(check, Path.of("/")).run().kind()).isEqualTo(kind);
  }

  private static ServerSocket listen(String address) throws IOException {
    return new ServerSocket(0, 50, InetAddress.ofLiteral(address));
  }

  private static CheckProber prober(String check, ServerSocket server) {
    return Probers.of(check.replace("%d", Integer.toString(server.getLocalPort())), Path.of("/"));
  }
}
