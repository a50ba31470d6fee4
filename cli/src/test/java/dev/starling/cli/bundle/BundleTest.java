package dev.starling.cli.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.starling.cli.Console;
import dev.starling.cli.Starling;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each planted secret contains {@code s3cr}. HostPackagesIT bundles a real speaker. */
@Tag("timed")
class BundleTest {
  private static final String GOOD =
      """
      # the router's password is s3cr-comment
      x-notes: {login: s3cr-anchor}
      node: n1
      bind: 127.0.0.1
      oneNodeCluster: true
      keyFile: key
      services:
        - name: my shop # s3cr
          ips: [192.0.2.100]
          checks:
            - {http: "http://localhost:81/s3cr-path?t=s3cr-query", host: s3cr.example}
            - {exec: [/bin/true, -ps3cr, "exit code 1"], interval: 2s}
          onClaim: [/bin/sh, -c, "curl -u me:s3cr"]
      bgp:
        localAs: 65001
        peers:
          - {address: 127.0.0.2, as: 65000, passwordFile: bgp}
          - {address: 127.0.0.3, as: 65000, passwordFile: s3cr-in-place}
      """;

  @TempDir Path folder;

  @Test
  void settingsKeepTheirShapeAndLoseTheirSecrets() {
    assertThat(SettingsPart.ofConfigMap(GOOD, new Redactor()))
        .doesNotContain("s3cr")
        .contains("name: my shop", "- 192.0.2.100", "interval: 2s", "localAs: 65001")
        .contains("http://localhost:81/<hidden>", "- /bin/true\n    - <hidden>\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bgp: {peers: [{address: 192.0.2.1, password: s3cr}]}",
        "bgp: {peers: [{password:s3cr}]}",
        "bgp: {peers: [{password: a,s3cr}]}",
        "bgp: {peers: [{password: *s3cr}]}",
        "bgp: {peers: [{pass: !s3cr x}]}",
        "bgp: {peers: ['192.0.2.1:65000:s3cr:false']}",
        "bgp: {peers: [{address: '192.0.2.1:65000:s3cr:false'}]}",
        "bgp: {autodiscovery: {passwordSecret: s3cr}}",
        "bgp: |\n  neighbor 192.0.2.1 password s3cr",
        "keyFile: s3cr",
        "key: s3cr",
        "cluster: a\n  s3cr",
        "port: s3cr",
        "services: [{checks: [{http: 'http://me:s3cr@localhost/'}]}]",
        "services: [{checks: [{http: 'http://me:s3cr/x@localhost/'}]}]",
        "services: [{checks: [{http: 'localhost/?s3cr'}]}]",
        "services: [{checks: [{tcp: 'me:s3cr@db', headers: {Authorization: s3cr}}]}]",
        "services: [{onClaim: mysql -ps3cr, onRelease: [mysql -ps3cr], routeCommand: [[s3cr]]}]",
        "services: [{onClaim: [TOKEN=s3cr, x], onRelease: {s3cr: s3cr}}]",
        "a: \"s3cr\nb: [",
        "vrrp_instance a {\n  auth_pass s3cr\n}",
        "s3cr",
        "- s3cr",
        "node: a\n---\ns3cr: s3cr"
      })
  void aFaultyFileShowsNoSecret(String file) {
    assertThat(SettingsPart.ofConfigMap(file, new Redactor()))
        .contains("# fault:")
        .doesNotContain("s3cr");
  }

  @Test
  void aFaultyFileStillShowsItsSlip() {
    assertThat(
            SettingsPart.ofConfigMap(
                "node: n1\ndetection: {timout: 1s}\nsettle: 200", new Redactor()))
        .contains("node: n1", "timout:", "settle: 200", ":3:9: settle: has no unit");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "WARN  onClaim of service web (start) failed: exit code 1: s3cr",
        "check a fails: ended by signal 9: a\u2028s3cr",
        "{\"message\":\"killed after 50 ms: \\\"s3cr\",\"error\":\"killed after 50 ms: s3cr\"}",
        "is refused: /etc/my file.yaml:3:7: services[0].onClaim: \"a \"s3cr\" is a shell string",
        "{\"message\":\"f.yml:3:7: alias s3cr has no anchor\"}",
        "starling_check_passing{check=\"http://localhost:80/s3cr\",service=\"web\"} 1",
        "proxy https://me:s3cr@proxy.example refused",
        "Picked up _JAVA_OPTIONS: -Dpw=s3cr",
        "% Unknown command: neighbor 192.0.2.1 password s3cr",
        "Authorization: Basic s3cr",
        "keyFile: cannot read /etc/starling/s3crQ7xLm2PzK9vB4nRt8WcY1hJd5FgA0eUo6SiXq-_"
      })
  void aLogLineLosesItsSecret(String line) {
    assertThat(new Redactor().text("before\n" + line + "\nafter"))
        .doesNotContain("s3cr")
        .matches("before\n.+<hidden>.*\nafter");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2030-01-01T10:11:12.123Z INFO  failover from n3 to n1, death: 2 IPs in 56.9 ms",
        "no route to 2001:db8::1:80: 02:00:00:00:10:11: claims our 192.0.2.100",
        "starling_kubernetes_watch_failures_total_seconds 3",
        "at dev.starling.AbstractQueuedSynchronizerConditionObject.await(A.java:12)",
        "commit 0123456789abcdef0123456789abcdef01234567"
      })
  void anOrdinaryLineStays(String line) {
    assertThat(new Redactor().text(line)).isEqualTo(line);
  }

  @Test
  void aPartThatFailsHangsOrOverflowsIsNamed() {
    List<BundleSection> parts =
        List.of(
            BundleSection.text("good", () -> "content"),
            BundleSection.text("failing", () -> Files.readString(folder.resolve("absent"))),
            BundleSection.text("hanging", BundleTest::hang),
            new BundleSection("page", BundleSection.Form.JSON, () -> "<html>s3cr"),
            new BundleSection(
                "log", BundleSection.Form.LOG, () -> "old line\n".repeat(100_000) + "newest"));

    Bundle bundle = Bundle.collect(parts, new Redactor(), Duration.ofSeconds(2));

    assertThat(bundle.gaps())
        .containsExactly(
            "failing: no such file",
            "hanging: no result within 2 s",
            "page: the reply is not JSON",
            "log: all but the last 256 KiB");
    assertThat(bundle.text())
        .contains(bundle.gaps())
        .contains("===== good =====\ncontent\n")
        .endsWith("newest\n")
        .hasSizeLessThan(Bundle.PART_MAX + 1_000);
  }

  private static String hang() throws InterruptedException {
    new CountDownLatch(1).await();
    return "";
  }

  @Test
  void theCommandWritesAPrivateFileWithoutSecretsAndReplacesNone() throws IOException {
    Path settings = Files.writeString(folder.resolve("s.yaml"), GOOD + "port: s3cr\n");
    Files.writeString(folder.resolve("key"), "s3cr-new\r\ns3cr-old\r\n");
    Files.writeString(folder.resolve("bgp"), "s3cr-md5\n");
    Path log =
        Files.writeString(
            folder.resolve("log"), "s3cr-old, s3cr-md5, s3cr-in-place\nexit code 1: s3cr\nready\n");
    Path file = folder.resolve("bundle.txt");
    HttpServer speaker = speaker("{\"nodes\":[{\"name\":\"n7\",\"e\":\"exit code 2: s3cr\"}]}");
    String[] words = {
      "bundle",
      "-c=" + settings,
      "--log=" + log,
      "-o=" + file,
      "-a=127.0.0.1:" + speaker.getAddress().getPort()
    };
    StringWriter out = new StringWriter();
    Console console = new Console(new PrintWriter(out), new PrintWriter(out));
    Starling starling = new Starling(_ -> 1, _ -> null, "1.2.3");

    try {
      assertThat(starling.run(console, words)).isZero();
      assertThat(starling.run(console, words)).isEqualTo(1);
    } finally {
      speaker.stop(0);
    }

    assertThat(out.toString())
        .contains("not collected: metrics", "it exists")
        .doesNotContain("s3cr");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(file)
        .content(UTF_8)
        .doesNotContain("s3cr")
        .contains(
            "starling 1.2.3", "keyFile: key", "===== doctor", "\nready\n", "\nlo: ", "\"n7\"");
  }

  private static HttpServer speaker(String cluster) throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/api/cluster",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(cluster.getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    return server;
  }
}
