package dev.starling.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What monitors and cron jobs get from {@code status -o nagios} and {@code owns}. */
@Tag("timed")
class ExitCodesTest {
  private final Map<String, String> pages = new ConcurrentHashMap<>();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private HttpServer server;
  private int port;

  @BeforeEach
  void start() throws IOException {
    var clock = new AtomicInteger();
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String page = pages.getOrDefault(exchange.getRequestURI().getPath(), "{}");
          String now = String.valueOf(clock.incrementAndGet());
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(page.replace("AGE", now).getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    port = server.getAddress().getPort();
    status("ACTIVE", "n1", true, true);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @ParameterizedTest
  @CsvSource({"healthy, OK, 0, 0", "warning, WARNING, 1, 4", "critical, CRITICAL, 2, 3"})
  void eachLevelHasItsCodeInBothFormats(String level, String word, int plugin, int plain) {
    verdict(level, "{'message':'Sum.'},{'message':'a|b\\nfails.','nodes':['n2']}");
    assertThat(run("status --check -o nagios")).isEqualTo(plugin);
    assertThat(out).hasToString("STARLING " + word + " - Sum. n2: a/b fails.\n");
    assertThat(run("status --check")).isEqualTo(plain);
  }

  @Test
  void theFormatHasAnyCase() {
    verdict("warning", "");
    assertThat(run("status --check -o Nagios")).isOne();
    assertThat(out).hasToString("STARLING WARNING - Sum.\n");
  }

  @Test
  void aServiceNamedNagiosAsksForNoFormat() {
    assertThat(run("status --service nagios --chek")).isEqualTo(2);
    assertThat(run("status --node=nagios --chek")).isEqualTo(2);
    assertThat(run("status -o xml")).isEqualTo(2);
    assertThat(out).hasToString("");
  }

  @Test
  void theLineHasOnlyTheHostOfAUrl() {
    verdict("warning", "{'message':'The check http://[::1]:80/s3cret?t=s3cret of web fails.'}");
    assertThat(run("status -o nagios")).isOne();
    assertThat(out.toString()).endsWith("The check http://[::1]:80/<hidden> of web fails.\n");
  }

  @Test
  void aNamedFileSaysWhichSpeakerToAsk(@TempDir Path folder) throws IOException {
    String settings = "node: n1\nbind: 127.0.0.1\nkeyFile: key\nkubernetes: {namespace: a}\n";
    Path file =
        Files.writeString(folder.resolve("s.yaml"), settings + "http: {port: " + port + "}");
    verdict("healthy", "");
    assertThat(run("owns web -c " + file)).isZero();
    assertThat(run("status --check -c " + file)).isZero();

    // Another speaker's yes would start the job, so no command falls back to the default port.
    Files.writeString(file, settings + "http: {port: 0}");
    assertThat(run("owns web -c " + file)).isEqualTo(2);
    Files.delete(file);
    assertThat(run("owns web -c " + file)).isOne();
    assertThat(run("status -o nagios -c " + file)).isEqualTo(3);
    assertThat(err.toString()).contains("s.yaml has faults", "cannot read " + file);
  }

  @Test
  void aLongLineIsCut() {
    verdict("warning", "{'message':'" + "x".repeat(2_000) + "'}");
    assertThat(run("status -o nagios")).isOne();
    assertThat(out.toString()).hasLineCount(1).hasSizeLessThan(1_024).endsWith("...\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "status -o nagios --chek",
        "status --bogus --output nagios",
        "status --output=nagios --watch",
        "status -onagios --service web",
        "status -o nagios -a nowhere",
        "stauts -o nagios",
        "status -o Nagios --chek",
        "status --check --nagios",
        "status --check nagios",
        "status --format=nagios",
        "status -O NAGIOS"
      })
  void wrongArgumentsAreUnknownToAMonitor(String line) {
    assertThat(run(line)).isEqualTo(3);
    assertThat(out.toString()).startsWith("STARLING UNKNOWN - ").hasLineCount(1);
    assertThat(err).hasToString("");
  }

  @Test
  void aDeadSpeakerIsCriticalAndOwnsNothing() {
    server.stop(0);
    assertThat(run("status -o nagios")).isEqualTo(2);
    assertThat(out.toString()).startsWith("STARLING CRITICAL - no speaker at").hasLineCount(1);
    assertThat(err).hasToString("");
    assertThat(run("status --check")).isOne();
    assertThat(run("owns web")).isOne();
  }

  @Test
  void anotherServerIsNoSpeaker() {
    pages.clear();
    assertThat(run("status -o nagios")).isEqualTo(2);
    assertThat(run("owns web")).isOne();
    assertThat(err.toString()).contains("is not a speaker");
  }

  @ParameterizedTest
  @CsvSource({
    "ACTIVE, n1, true, true, 0",
    "ACTIVE, n2, false, true, 3",
    "ISOLATED, , false, true, 3",
    "ISOLATED, n1, true, true, 1",
    "DRAINING, n2, true, true, 3",
    "DRAINING, n1, true, true, 3",
    "ACTIVE, n1, false, true, 1",
    "LOCAL_STALL, n1, true, false, 1",
    "SETTLING, n2, false, true, 1"
  })
  void onlyAnOwnerThatAnswersOwns(
      String state, String owner, boolean answering, boolean lease, int code) {
    status(state, owner, answering, lease);
    assertThat(run("owns -q web")).isEqualTo(code);
    assertThat(out).hasToString("");
    assertThat(err.toString().contains("cannot tell")).isEqualTo(code == 1);
  }

  @Test
  void aStatusThatStaysStaleShowsItsAgeAndIsNoYes() {
    pages.computeIfPresent("/status", (_, page) -> "{\"staleMillis\":4200," + page.substring(1));

    assertThat(run("owns web")).isOne();
    assertThat(run("status")).isZero();
    assertThat(out.toString()).containsPattern("stale .* 4.2 s old");
  }

  @Test
  void theAnswerNamesTheIpAndItsOwner() {
    assertThat(run("owns web")).isZero();
    assertThat(run("owns 2001:DB8:0::1")).isEqualTo(3);
    assertThat(run("owns 192.0.2.1 --json")).isZero();
    assertThat(out.toString().replace('"', '\'').lines())
        .containsExactly(
            "n1 owns 192.0.2.1.",
            "n1 does not own 2001:db8::1; n3 does.",
            "{'node':'n1','ip':'192.0.2.1','owns':true,'owner':'n1'}");
    assertThat(run("owns we")).isEqualTo(4);
    assertThat(err.toString()).contains("no elected IP of a service 'we'; similar names: web");
    assertThat(run("owns 192.0.2.9")).isEqualTo(4);
    assertThat(run("owns")).isEqualTo(2);
  }

  private void status(String state, String owner, boolean answering, boolean lease) {
    String page =
        """
        {'node':'n1','state':{'name':'%s','ageMillis':AGE},'permit':{'held':%s},'view':{},'ips':[
         {'ip':'192.0.2.1','service':'web','owner':%s,'owned':%s,'answering':%s},
         {'ip':'2001:db8::1','service':'web','owner':'n3'}]}
        """
            .formatted(
                state,
                lease,
                owner == null ? null : "'" + owner + "'",
                "n1".equals(owner),
                answering);
    pages.put("/status", page.replace('\'', '"'));
  }

  private void verdict(String level, String findings) {
    String page =
        "{'verdict':{'level':'%s','summary':'Sum.','findings':[%s]}}".formatted(level, findings);
    pages.put("/api/cluster", page.replace('\'', '"'));
  }

  private int run(String line) {
    String words = line.matches(".* -[ac] .*") ? line : line + " -a 127.0.0.1:" + port;
    return new Starling(_ -> 0, _ -> null, "test")
        .run(new Console(new PrintWriter(out), new PrintWriter(err)), words.split(" ", -1));
  }
}
