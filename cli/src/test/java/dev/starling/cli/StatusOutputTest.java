package dev.starling.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import dev.starling.status.node.NodeGolden;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code starling status} and {@code starling doctor} print, byte for byte. */
@Tag("timed")
class StatusOutputTest {

  private final Map<String, String> pages = new ConcurrentHashMap<>();
  private final StringWriter output = new StringWriter();
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String page = pages.get(exchange.getRequestURI().getPath());
          exchange.sendResponseHeaders(page == null ? 404 : 200, 0);
          exchange.getResponseBody().write(String.valueOf(page).getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    pages.put("/status", NodeGolden.read("hosts.json"));
    pages.put("/api/cluster", NodeGolden.read("cluster.json"));
    pages.put("/api/ips", "{}");
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void theTablesOfAHost() throws IOException {
    run("status", "status --service db --check");
    NodeGolden.check("hosts.txt", output.toString());
  }

  @Test
  void theTablesOfAPodWithoutAVerdictOfTheCluster() throws IOException {
    pages.put("/status", NodeGolden.read("kubernetes.json"));
    pages.remove("/api/cluster");
    run("status", "status --json --node n9");
    NodeGolden.check("kubernetes.txt", output.toString());
  }

  @Test
  void theSharesOfBalancedIps() throws IOException {
    pages.put("/status", NodeGolden.read("balance.json"));
    pages.remove("/api/cluster");
    String groups = "[{'service':'web','shares':[{'node':'n1','share':%s}%s]}]";
    pages.put(
        "/api/simulate",
        "{'down':['n2'],'members':1,'expected':2,'unchangedCount':2,'shareCount':2,'shares':[{'ip':'10.0.0.80','before':%s,'after':%s}]}"
            .formatted(
                groups.formatted(0.25, ",{'node':'n2','share':0.75}"), groups.formatted(1.0, ""))
            .replace('\'', '"'));
    run("status", "status --service dns", "simulate --down n2");

    NodeGolden.check("balance.txt", output.toString());
  }

  @Test
  void filteredJsonKeepsTheFieldsOfANewerSpeaker() throws IOException {
    pages.put(
        "/status",
        NodeGolden.read("hosts.json")
            .replaceAll("(\"(ip|time|serving)\":)", "\"later\":[null],$1"));
    run("status --json --problems", "status --json --node n2");
    NodeGolden.check("filtered.txt", output.toString());
  }

  @Test
  void theFindingsOfTheDoctor(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("n1.yaml"), "{keyFile: k, oneNodeCluster: true}");
    run("doctor -c " + file, "doctor --json -c " + file);
    String ofAnyHost =
        output
            .toString()
            .replace(folder + "/", "")
            .replaceAll("(default name is \\W+)[\\w.-]+", "$1HOST");
    NodeGolden.check("doctor.txt", ofAnyHost);
  }

  private void run(String... commands) {
    PrintWriter out = new PrintWriter(output);
    Starling starling = new Starling(_ -> 0, _ -> null, "test");
    for (String command : commands) {
      out.println("$ starling " + command);
      String line = command + " --address 127.0.0.1:" + server.getAddress().getPort();
      out.println("exit code " + starling.run(new Console(out, out), line.split(" ", -1)));
    }
  }
}
