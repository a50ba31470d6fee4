package dev.starling.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Console;
import dev.starling.cli.Starling;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.Configs;
import dev.starling.settings.config.SpeakerSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckBgpTest {
  private static final String FILE =
      """
      node: n1
      keyFile: key
      peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}]
      bgp:
        localAs: 65001
        frr: {sockets: /run/shared, external: true}
        peers: [{address: 192.0.2.1, as: 65000}]
      services:
        - {name: web, ips: [198.51.100.1], announce: [bgp]}
      """;
  private static final HostWarnings HOST =
      new HostWarnings(
          List.of("eth0", "lo"),
          List.of(InetAddress.ofLiteral("192.0.2.11"), InetAddress.ofLiteral("192.0.2.99")),
          new TreeMap<>(Map.of("eth0", List.of(new Subnet(ServiceIp.of("192.0.2.0"), 24)))));

  @TempDir Path folder;
  private StringWriter out = new StringWriter();
  private StringWriter err = new StringWriter();

  @Test
  void aRoutedIpGetsNoWarningOfLayer2() {
    assertThat(warnings(FILE)).isEmpty();
    assertThat(warnings(FILE.replace("[bgp]", "[l2, bgp]")))
        .singleElement()
        .asString()
        .contains("no subnet of this host contains");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          198.51.100.1 | 192.0.2.80 | add l2 to announce
          192.0.2.1, | 10.0.0.1, | add multihop: true
          192.0.2.1, | 192.0.2.99, | is an address of this host
          address: 192.0.2.1, | interface: eth7, | has no interface eth7
          65000 | 65000, source: 192.0.2.98 | no address 192.0.2.98 to use as source
          65000 | 65000, nodes: n1 | web has no BGP peer for its IPv4 routes on n2
          65000 | 65000, holdTime: 0 | never notices a dead node
          65000 | 65000, bfd: true, gracefulRestart: true | although BFD is down
          65000 | 65000, routerId: 192.0.2.12 | several nodes get the router ID
          198.51.100.1], announce: [bgp] | 192.0.2.80] | the routers get no route
          [bgp] | [bgp], bgp.localPref: 200 | its peers are eBGP
          [bgp] | [bgp], bgp.aggregationLength: 4 | contains the address of a node
          65001 | 65001\\n  staticBfd: {address: 192.0.2.2} | no service has announce: [static]
          external: true | programs: /nowhere | /nowhere has no bgpd; install FRR
          """)
  void warns(String was, String is, String warning) {
    assertThat(warnings(FILE.replace(was, is.replace("\\n", "\n"))))
        .singleElement()
        .asString()
        .contains(warning);
  }

  @Test
  void oneStaticSessionCannotFollowTwoOwners() {
    String file =
        FILE.replace("peers: [{address: 192.0.2.1, as: 65000}]", "staticBfd: {address: 192.0.2.1}")
            .replace(
                "], announce: [bgp]", ", 198.51.100.2], announce: static, bgp.ownerOnly: true");

    assertThat(warnings(file)).singleElement().asString().contains("together: true");
    assertThat(warnings(file.replace("static,", "static, together: true,"))).isEmpty();
    assertThat(warnings(file.replace("external: true", "programs: /nowhere")))
        .anyMatch(line -> line.contains("/nowhere has no bfdd;"));
  }

  @Test
  void printsTheSessionsAndChecksThePasswordFile() throws IOException {
    Files.writeString(folder.resolve("key"), "key");
    Files.writeString(
        folder.resolve("starling.yaml"),
        FILE.replace("65000", "65000, name: tor, bfd: true, passwordFile: tor"));
    assertThat(check()).isEqualTo(2);
    assertThat(err.toString()).contains("bgp.peers[0].passwordFile: cannot be read: no such file");

    Path password = Files.writeString(folder.resolve("tor"), "hunter2\n");
    Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(check()).isZero();
    assertThat(err.toString()).contains("other users can read or change the password");
    assertThat(out.toString().lines().skip(1))
        .containsExactly(
            "bgp: router ID 192.0.2.11, not listening, needs bgpd and bfdd",
            "  peer tor at 192.0.2.1: eBGP, local AS 65001, remote AS 65000, hold time 9s, BFD 3 x 300ms, password",
            "  service web: 198.51.100.1/32 by bgp, from every healthy node");

    Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-r-----"));
    assertThat(check()).isZero();
    assertThat(err.toString()).doesNotContain("password");
  }

  private static List<String> warnings(String yaml) {
    SpeakerSettings config = Configs.extended(yaml);
    return Stream.concat(
            HOST.about(config).stream().map(HostWarning::text),
            RoutingWarnings.about(config).stream())
        .toList();
  }

  private int check() {
    out = new StringWriter();
    err = new StringWriter();
    return new Starling(_ -> 1, _ -> null, "test")
        .run(
            new Console(new PrintWriter(out), new PrintWriter(err)),
            "check",
            folder.resolve("starling.yaml").toString());
  }
}
