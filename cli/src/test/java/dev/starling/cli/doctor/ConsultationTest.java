package dev.starling.cli.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.doctor.rules.DoctorReport;
import dev.starling.cli.doctor.rules.Finding;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The doctor without usable settings, beside a stand-in for the speaker. */
@Tag("timed")
class ConsultationTest {
  private final Map<String, String> pages = new ConcurrentHashMap<>();
  private HttpServer server;
  private Path file;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    file = folder.resolve("starling.yaml");
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String page = pages.get(exchange.getRequestURI().getPath());
          exchange.sendResponseHeaders(page == null ? 404 : 200, 0);
          if (page != null) {
            exchange.getResponseBody().write(page.replace('\'', '"').getBytes(UTF_8));
          }
          exchange.close();
        });
    server.start();
    pages.put("/api/ips", "{'total':1}");
    pages.put("/status", "{'config':{'file':'/srv/n1.yaml'}}");
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void speaker(boolean majority, String self, String findings) {
    pages.put(
        "/api/cluster",
        "{'node':'n1','majority':%s,'nodes':[{'name':'n1','self':true,%s}],'verdict':{'findings':[%s]}}"
            .formatted(majority, self, findings));
  }

  private Consultation doctor(String defaultNode) {
    List<String> address = List.of("127.0.0.1:" + server.getAddress().getPort());
    return new Consultation(file, new SpeakerClient(address, _ -> {}), defaultNode);
  }

  private String output(String defaultNode) {
    Consultation doctor = doctor(defaultNode);
    DoctorReport report = doctor.report(false);
    StringWriter text = new StringWriter();
    DoctorCommand.print(report, doctor.advice(), new PrintWriter(text));
    return text.toString();
  }

  @Test
  void reportsADrainAndWithAQuorumTheUnannouncedIps() {
    String self = "'state':'DRAINING','report':{'why':'CORDONED; drained'}";
    String finding =
        "{'cause':'ip_unannounced','message':'No node announces X.','remedy':'Run `starling why X`.'}";
    speaker(true, self, finding);
    assertThat(output("n1"))
        .containsPattern("FAILURE +speaker +No node announces X")
        .containsPattern("WARNING +speaker +n1 is drained \\(CORDONED\\)")
        .contains("'starling why X'", "'starling undrain'");
    speaker(true, "'state':'ACTIVE'", finding);
    assertThat(output("n1")).containsPattern("WARNING +speaker +No node announces X");
    speaker(false, self, finding);
    assertThat(output("n1")).contains("is drained").doesNotContain("FAILURE");
  }

  @Test
  void aMissingShareBreaksNoClientAndIsAWarning() {
    String problem =
        "{'cause':'balance_rules_refused','message':'It serves alone.','remedy':'Look.'}";
    speaker(true, "'state':'ACTIVE','report':{'problems':[" + problem + "]}", "");

    assertThat(output("n1"))
        .containsPattern("WARNING +connections +It serves alone")
        .doesNotContain("FAILURE");
  }

  @Test
  void withoutAFileEverySkipAndTheLastLineAskForOne() {
    speaker(true, "'state':'ACTIVE'", "");
    List<String> lines = output("n1").lines().toList();
    assertThat(lines)
        .filteredOn(line -> line.contains("needs the settings"))
        .isNotEmpty()
        .allMatch(line -> line.contains("give --config FILE"));
    assertThat(lines.getLast()).contains("give --config FILE", "/srv/n1.yaml");
    pages.put("/api/ips", "{'total':20000}");
    assertThat(output("n1")).endsWith("give --config FILE.\n").doesNotContain("STARLING_NODE");
    assertThat(output("host")).contains("\"n1\"", "\"host\"", "STARLING_NODE or STARLING_BIND");
  }

  @Test
  void aBrokenFileKeepsTheNodesNameAndShowsEachFaultOnce() throws IOException {
    Files.writeString(file, "node: n1\nprot: 7946\n");
    DoctorReport alone = doctor("n1").report(true);
    assertThat(alone.node()).isEqualTo("n1");
    assertThat(alone.findings())
        .extracting(Finding::message)
        .anyMatch(m -> m.contains(":2:1: unknown key"));
    String self = "'state':'ACTIVE','report':{'settings':{'faults':['n1.yaml:2:1: unknown key']}}";
    speaker(true, self, "");
    assertThat(output("n1")).containsOnlyOnce(":2:1: unknown key");
    Files.delete(file);
    assertThat(output("n1")).containsOnlyOnce(":2:1: unknown key").doesNotContain("the file there");
  }
}
