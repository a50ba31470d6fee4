package dev.starling.settings.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.starling.election.ServiceIp;
import dev.starling.settings.config.SpeakerSettings.Peer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

class ConfigFileTest {
  static final String FULL =
      """
      # Every setting, none at its default.
      node: n1
      bind: 10.0.0.1
      port: 7947
      cluster: herd
      peers:
      - name: n2
        address: 10.0.0.2
      - {name: n3, address: 10.0.0.3, port: 7949}
      keyFile: keys/secretkey
      services:
      - name: web
        ips: [10.0.0.80, "2001:DB8::80"]
        interfaces: &links [eth0, eth1]
        nodes: [n1, n3]
        policy: unique
      - name: mail
        ips:
        - {ip: "fe80::25"}
        interfaces: *links
      witness: [10.0.0.254, 2001:db8::1]
      drain: true
      detection: {interval: 25ms, timeout: 1s, observers: 6, hostProbe: true, stallGrace: 5s}
      settle: 1m
      realtime: true
      restartGrace: 45s
      failbackDamping: false
      serviceProbes: false
      http: {address: "::", port: 80, hosts: [lb.example.org], metricsOnly: true}
      """;

  private static final String LEAST =
      """
      bind: 10.0.0.1
      keyFile: key
      peers: [{name: n2, address: 10.0.0.2}]
      """;

  @Test
  void everySettingIsRead() {
    SpeakerSettings config = good(FULL);
    assertThat(basics(config))
        .containsExactly(
            "n1",
            InetAddress.ofLiteral("10.0.0.1"),
            7947,
            "herd",
            List.of(
                new Peer("n2", socket("10.0.0.2", 7947)), new Peer("n3", socket("10.0.0.3", 7949))),
            false,
            "keys/secretkey",
            List.of(InetAddress.ofLiteral("10.0.0.254"), InetAddress.ofLiteral("2001:db8::1")),
            true,
            Duration.ofMillis(25),
            Duration.ofSeconds(1),
            6,
            Duration.ofMinutes(1),
            true,
            socket("::", 80));
    assertThat(config.services())
        .extracting("name", "ips", "interfaces", "nodes", "unique")
        .containsExactly(
            tuple(
                "web",
                List.of(ServiceIp.of("10.0.0.80"), ServiceIp.of("2001:db8::80")),
                Set.of("eth0", "eth1"),
                Set.of("n1", "n3"),
                true),
            tuple("mail", List.of(ServiceIp.of("fe80::25")), Set.of("eth0", "eth1"), null, false));
  }

  @Test
  void everyDefaultIsRecorded() {
    SpeakerSettings config = good(LEAST);
    assertThat(basics(config))
        .containsExactly(
            "host",
            InetAddress.ofLiteral("10.0.0.1"),
            7946,
            "starling",
            List.of(new Peer("n2", socket("10.0.0.2", 7946))),
            false,
            "key",
            List.of(),
            false,
            Duration.ofMillis(50),
            Duration.ofMillis(200),
            4,
            Duration.ofSeconds(1),
            false,
            socket("127.0.0.1", 7473));
    assertThat(config.kubernetes()).isNull();
    assertThat(config.services()).isEmpty();
  }

  private static List<Object> basics(SpeakerSettings it) {
    return List.of(
        it.node(),
        it.bind(),
        it.port(),
        it.cluster(),
        it.peers(),
        it.oneNodeCluster(),
        it.keyFile(),
        it.witness(),
        it.drain(),
        it.detection().interval(),
        it.detection().timeout(),
        it.detection().observers(),
        it.settle(),
        it.realtime(),
        it.http().address());
  }

  @Test
  void aOneNodeClusterHasNoPeers() {
    SpeakerSettings config = good("bind: 10.0.0.1\nkeyFile: key\noneNodeCluster: true\n");
    assertThat(config.oneNodeCluster()).isTrue();
    assertThat(config.peers()).isEmpty();
    assertThat(good("bind: 10.0.0.1\nkeyFile: key\noneNodeCluster: true\npeers: []\n"))
        .isEqualTo(config);
  }

  @Test
  void speakersOnOneHostDifferByPort() {
    String yaml =
        """
        bind: 127.0.0.1
        keyFile: key
        peers:
        - {name: n2, address: 127.0.0.1, port: 7947}
        - {name: n3, address: 127.0.0.1, port: 7948}
        """;
    assertThat(good(yaml).peers()).hasSize(2);
  }

  @Test
  void aHostNameThatIsNoNodeNameIsTold() {
    assertThat(ConfigFile.read(LEAST, Surroundings.named("my host")).faults())
        .singleElement()
        .satisfies(
            fault ->
                assertThat(fault.text("f"))
                    .isEqualTo(
                        "f:1:1: node: is missing, and STARLING_NODE or the host name \"my host\" has a"
                            + " space; give a name"));
  }

  @Test
  void bytesThatAreNotUtf8AreTold() {
    byte[] latin = ("node: knoten-ä\n" + LEAST).getBytes(ISO_8859_1);
    assertThat(ConfigFile.read(latin, Surroundings.named("host")).faults())
        .containsExactly(
            new Fault(1, 7, "", "\"knoten-\ufffd\" is not UTF-8", "save the file as UTF-8"));
    assertThat(ConfigFile.read(FULL.getBytes(UTF_8), Surroundings.named("host")).faults())
        .isEmpty();
  }

  @Test
  void aFileThatIsTooLargeIsTold() {
    byte[] large = new byte[Settings.MAX_FILE_BYTES + 1];
    assertThat(ConfigFile.read(large, Surroundings.named("host")).faults()).hasSize(1);
    assertThat(
            ConfigFile.read("#" + "a".repeat(Settings.MAX_FILE_BYTES), Surroundings.named("host"))
                .faults())
        .hasSize(1);
  }

  @Test
  @Tag("exhaustive")
  void everyPrefixAndEveryFlippedBitGivesAConfigurationOrFaults() {
    for (String file : List.of(FULL, KubernetesConfigTest.FULL)) {
      byte[] bytes = file.getBytes(UTF_8);
      for (int end = 0; end <= bytes.length; end++) {
        ConfigCheck.check(Arrays.copyOf(bytes, end));
      }
      for (int bit = 0; bit < bytes.length * 8; bit++) {
        byte[] flipped = bytes.clone();
        flipped[bit / 8] ^= (byte) (1 << bit % 8);
        ConfigCheck.check(flipped);
      }
    }
  }

  @Test
  void whatIsWrittenOutIsReadAgain() {
    assertThat(basics(good(ConfigWriter.yaml(good(FULL))))).isEqualTo(basics(good(FULL)));
    ConfigCheck.check(FULL.getBytes(UTF_8));
    assertThat(good(ConfigWriter.yaml(good(LEAST)))).isEqualTo(good(LEAST));
  }

  @Test
  void aNameWithWhatNobodySeesIsTold() {
    for (String name : List.of("n\u200b2", "\ufeffn2", "n\u202e2")) {
      assertThat(ConfigFile.read(LEAST.replace("n2", name), Surroundings.named("host")).faults())
          .hasSize(1);
    }
  }

  @Test
  void theLimitsOfAllServicesTogetherHold() {
    StringBuilder yaml = new StringBuilder(LEAST).append("services:\n");
    int ips = 0;
    for (int s = 0; ips <= Settings.MAX_IPS; s++) {
      yaml.append("- name: s").append(s).append("\n  ips:\n");
      for (int i = 0; i < 10_000 && ips <= Settings.MAX_IPS; i++, ips++) {
        yaml.append("  - 11.").append(ips >> 16).append('.').append(ips >> 8 & 255).append('.');
        yaml.append(ips & 255).append('\n');
      }
    }
    assertThat(
            ConfigFile.read(
                    yaml.toString().replace("11.0.0.0\n", "11.9.0.0\n"), Surroundings.named("host"))
                .faults())
        .containsExactly(
            new Fault(5, 1, "services", "20001 IPs", "at most 20000 in all services together"));
  }

  @Test
  void aFloodOfFaultsIsCounted() {
    String bad = String.join(", ", Collections.nCopies(5_000, "x"));
    List<Fault> faults =
        ConfigFile.read(
                LEAST + "services: [{name: a, ips: [" + bad + "]}]\n", Surroundings.named("host"))
            .faults();
    assertThat(faults).hasSize(101);
    assertThat(faults.getLast().problem()).isEqualTo("and 4900 more faults");
  }

  @Test
  @Tag("timed")
  @ExtendWith(CpuTimeLimit.class)
  @Timeout(300)
  void noFileOfTheLargestSizeTakesLong() {
    for (String part :
        List.of("a", "[", "{a: ", "&a ", "? ", "- ", "x: 1\n", "\"", "a: |\n x", "#")) {
      String file = part.repeat(Settings.MAX_FILE_BYTES / part.length());
      assertThat(ConfigFile.read(file, Surroundings.named("host")).faults()).as(part).isNotEmpty();
    }
  }

  @Test
  @Tag("timed")
  @ExtendWith(CpuTimeLimit.class)
  @Timeout(300)
  void noValueOfTheLargestSizeTakesLong() {
    for (String part : List.of("1", "1,", "a ", "1s", "$")) {
      String value = "'" + part.repeat(Settings.MAX_FILE_BYTES / 4) + "'";
      String file = LEAST + "witness: &v " + value + "\nsettle: *v\nport: *v\ncluster: *v\n";
      assertThat(ConfigFile.read(file, Surroundings.named("host")).faults()).as(part).isNotEmpty();
    }
  }

  @Test
  @Tag("timed")
  @ExtendWith(CpuTimeLimit.class)
  @Timeout(300)
  void aLongValueCannotBeMultipliedByAliases() {
    String ips = "10.0.0.9,".repeat(100_000);
    String services = "- {name: s, ips: *v}\n".repeat(10_000);
    String file = LEAST + "x-v: &v " + ips + "\nservices:\n" + services;
    assertThat(ConfigFile.read(file, Surroundings.named("host")).faults())
        .extracting(Fault::problem)
        .containsExactly("too many values");
  }

  @Test
  void tooManyPeersAreTold() {
    StringBuilder yaml = new StringBuilder("bind: 10.0.0.1\nkeyFile: key\npeers:\n");
    for (int i = 0; i < 1_025; i++) {
      yaml.append("- {name: p").append(i).append(", address: 10.1.").append(i >> 8);
      yaml.append('.').append(i & 255).append("}\n");
    }
    assertThat(ConfigFile.read(yaml.toString(), Surroundings.named("host")).faults())
        .containsExactly(new Fault(4, 1, "peers", "1025 elements", "at most 1024"));
  }

  static SpeakerSettings good(String yaml) {
    ConfigFile.Reading reading = ConfigFile.read(yaml, Surroundings.named("host"));
    return Objects.requireNonNull(reading.config(), reading.faults()::toString);
  }

  private static InetSocketAddress socket(String address, int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(address), port);
  }
}
