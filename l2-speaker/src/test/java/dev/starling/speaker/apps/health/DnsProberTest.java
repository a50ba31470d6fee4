package dev.starling.speaker.apps.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.CheckResult;
import dev.starling.settings.ServiceFiles;
import dev.starling.settings.config.health.CheckProbe;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.spi.InetAddressResolverProvider;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.ServiceLoader;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
@Tag("timed")
class DnsProberTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final String QUESTION = "07 6578616d706c65 03 636f6d 00 0001 0001";
  private static final String ADDRESS = "c00c 0001 0001 0000003c 0004 c0000250";
  private static final String ALIAS = "c00c 0005 0001 0000003c 0004 0177c00c";
  private static final String GOOD = "<id> 8180 0001 0001 0000 0000 <q> <a>";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          8180 0001 0001 0000 0000 <q> <a>         | ''
          8180 0001 0002 0000 0000 <q> <alias> <a> | ''
          8380 0001 0000 0000 0000 <q>             | ''
          8180 0001 0000 0000 0000 <q>             | no answer: the reply has no A record
          8180 0001 0001 0000 0000 <q> <alias>     | no answer: the reply has no A record
          8180 0001 0000 0000 0001 <q> <a>         | no answer: the reply has no A record
          8182 0001 0000 0000 0000 <q>             | SERVFAIL: the server could not resolve the name
          8383 0001 0000 0000 0000 <q>             | NXDOMAIN: the name does not exist
          8105 0000 0000 0000 0000                 | REFUSED: the server does not serve this client or this name
          8189 0001 0000 0000 0000 <q>             | DNS error code 9
          8180 0001 0001 0000 0000 00 0001 0001 <a> | the reply is for another question
          8180 0001 0001 0000 0000 <q>             | the reply is not a valid DNS message
          8180 0001 0000 0000 0000 c00c 0001 0001  | the reply is not a valid DNS message
          """)
  void theReplyDecides(String reply, String error)
      throws IOException, InterruptedException, ExecutionException {
    assertThat(ask("127.0.0.1", "127.0.0.1", "<id>" + reply))
        .isEqualTo(error.isEmpty() ? CheckResult.PASSED : CheckResult.failed(error));
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, localhost", "::1, localhost", ServiceFiles.BIND + ", bind"})
  void theServerIsFoundAsForTcp(String address, String host)
      throws IOException, InterruptedException, ExecutionException {
    assertThat(ask(address, host, GOOD)).isEqualTo(CheckResult.PASSED);
  }

  @Test
  void aDatagramThatIsNoReplyToTheQueryIsSkipped()
      throws IOException, InterruptedException, ExecutionException {
    String other = "<other> 8182 0000 0000 0000 0000";
    assertThat(ask("127.0.0.1", "127.0.0.1", "", other, "<id> 0102 0000 0000 0000 0000", GOOD))
        .isEqualTo(CheckResult.PASSED);
  }

  @Test
  void silenceIsATimeoutAndAClosedPortIsDown() throws IOException, InterruptedException {
    String server;
    try (var silent = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.1"))) {
      server = "127.0.0.1:" + silent.getLocalPort();
      assertThat(prober(server, "100ms").run())
          .isEqualTo(CheckResult.failed("no reply within 100 ms"));
    }
    assertThat(prober(server, "20s").run())
        .isEqualTo(CheckResult.down("no server listens on UDP " + server));
  }

  @Test
  void eachTypeAndEachFormOfANameIsEncoded() {
    assertThat(CheckProbe.Dns.TYPES.stream().map(type -> question(".", type)))
        .containsExactlyElementsOf(
            Stream.of("01", "1c", "05", "0f", "02", "0c", "06", "21", "10")
                .map(code -> "0000" + code + "0001")
                .toList());
    assertThat(question("_a.-.1", "A")).isEqualTo("025f61012d01310000010001");
    assertThat(question(("a".repeat(63) + ".").repeat(3) + "a".repeat(61), "A"))
        .hasSize(2 * (255 + 4));
  }

  @Test
  void anyDamagedReplyGetsAVerdict() {
    byte[] good = bytes(GOOD.replace("<id>", "1234"));
    for (int bit = 0; bit < 8 * good.length; bit++) {
      byte[] flipped = good.clone();
      flipped[bit / 8] ^= (byte) (1 << (bit % 8));
      HealthCheck.dns(flipped);
      HealthCheck.dns(Arrays.copyOf(good, bit / 8));
    }
  }

  /** A library's resolver would ignore the host's nsswitch.conf. */
  @Test
  void noLibraryRegistersAResolverWithTheJvm() {
    assertThat(ServiceLoader.load(InetAddressResolverProvider.class).stream()).isEmpty();
  }

  private static String question(String name, String type) {
    var probe = new CheckProbe.Dns(new CheckProbe.Endpoint("127.0.0.1", 53), name, type);
    return HEX.formatHex(new DnsQuery(probe, 1).bytes()).substring(24);
  }

  /** Runs a check against a server at {@code address}, which sends the given datagrams. */
  private static CheckResult ask(String address, String host, String... replies)
      throws IOException, InterruptedException, ExecutionException {
    try (var server = new DatagramSocket(0, InetAddress.ofLiteral(address))) {
      var run = new FutureTask<>(prober(host + ":" + server.getLocalPort(), "20s")::run);
      Thread.ofPlatform().daemon().start(run);
      var query = new DatagramPacket(new byte[512], 512);
      server.setSoTimeout(20_000);
      server.receive(query);
      assertThat(Arrays.copyOfRange(query.getData(), 2, query.getLength()))
          .isEqualTo(bytes("0100 0001 0000 0000 0000 <q>"));
      String id = HEX.formatHex(query.getData(), 0, 2);
      String other = id.equals("0000") ? "0001" : "0000";
      for (String reply : replies) {
        byte[] bytes = bytes(reply.replace("<id>", id).replace("<other>", other));
        server.send(new DatagramPacket(bytes, bytes.length, query.getSocketAddress()));
      }
      return run.get();
    }
  }

  private static byte[] bytes(String text) {
    return HEX.parseHex(
        text.replace("<q>", QUESTION)
            .replace("<a>", ADDRESS)
            .replace("<alias>", ALIAS)
            .replace(" ", ""));
  }

  private static CheckProber prober(String server, String timeout) {
    String check = "{dns: example.com, server: '" + server + "', timeout: " + timeout + "}";
    return Probers.of(check, Path.of("."));
  }
}
