package dev.starling.settings.config;

import static dev.starling.settings.config.ConfigFileTest.good;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.time.Durations;
import java.nio.charset.Charset;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Other ways to write a file, each with the same result as the plain way. */
class SpellingsTest {
  private static final Surroundings HOST = Surroundings.named("host");
  private static final String PLAIN =
      """
      node: a
      bind: 10.1.0.1
      keyFile: key
      peers:
        - name: b
          address: 10.1.0.2
      services:
        - name: dns
          ips: [10.1.0.53]
      """;

  /** In the tables, ¶ is a line break and → a tab. */
  private static String spelled(String cell) {
    return cell == null ? "" : cell.replace('¶', '\n').replace('→', '\t');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          drain: TRUE                                | drain: true
          drain: "true"                              | drain: true
          drain: Yes                                 | drain: true
          drain: on                                  | drain: true
          drain: 1                                   | drain: true
          drain: !!bool true                         | drain: true
          drain: 'False'                             |
          drain: no                                  |
          drain: OFF                                 |
          drain: 0                                   |
          drain: null                                |
          port: "8000"                               | port: 8000
          port: +8_000                               | port: 8000
          port: 8000.0                               | port: 8000
          port: 0x1F40                               | port: 8000
          port: 0o17500                              | port: 8000
          port: !!int "8000"                         | port: 8000
          port: ~                                    |
          cluster: !!str null                        | cluster: "null"
          cluster: !unsafe herd                      | cluster: herd
          cluster: !!python/unicode 'herd'           | cluster: herd
          cluster: >¶  herd                          | cluster: herd
          cluster: " herd "                          | cluster: herd
          ? cluster¶: herd                           | cluster: herd
          settle: 2 seconds                          | settle: 2s
          witness: 10.1.0.254/24                     | witness: [10.1.0.254]
          witness: 10.1.0.9, 2001:db8::1/64          | witness: [10.1.0.9, 2001:db8::1]
          witness: 10.1.0.9 10.1.0.8                 | witness: [10.1.0.9, 10.1.0.8]
          witness:¶detection:¶http: ~                |
          detection: {}                              |
          http: {address: localhost}                 |
          http.hosts: LB.example.org.                | http: {hosts: [lb.example.org]}
          http.address: 0.0.0.0¶http.port: 81        | http: {address: 0.0.0.0, port: 81}
          http.port: 81¶http: {address: 0.0.0.0}     | http: {address: 0.0.0.0, port: 81}
          detection:¶detection.timeout: 1s           | detection: {timeout: 1s}
          x-a: &a {port: 81}¶http: {<<: *a}          | http: {port: 81}
          x-a: &a {port: 81}¶http: {port: 82, <<: *a}| http: {port: 82}
          <<: [{port: 81}, {port: 82, drain: true}]  | port: 81¶drain: true
          drain:→true→                               | drain: true
          drain: true→# why¶→¶→# more¶port: 81       | drain: true¶port: 81
          drain: true¶→¶port: 81                     | drain: true¶port: 81
          drain: true¶  →¶port: 81                   | drain: true¶port: 81
          drain: true¶→# why¶port: 81                | drain: true¶port: 81
          witness:→¶  -→10.1.0.9                     | witness: [10.1.0.9]
          witness: [→10.1.0.9,→10.1.0.8→]            | witness: [10.1.0.9, 10.1.0.8]
          ---                                        |
          ...                                        |
          ---¶# Source: empty.yaml¶---               |
          """)
  void addedLinesMeanTheSameAsTheirPlainForm(String written, String plain) {
    assertThat(good(PLAIN + spelled(written) + "\n")).isEqualTo(good(PLAIN + spelled(plain)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          node: a             | %YAML 1.1¶---¶node: a
          node: a             | %YAML 1.2¶%TAG !y! tag:yaml.org,2002:¶--- !!map¶node: !y!str a
          node: a             | ---¶# Ansible managed¶---¶"node" : 'a'
          bind: 10.1.0.1      | bind: 10.1.0.1/24
          bind: 10.1.0.1      | bind: "10.1.0.1/32 "
          10.1.0.2            | 10.1.0.2/31
          [10.1.0.53]         | 10.1.0.53
          [10.1.0.53]         | !!seq [10.1.0.53/24,]
          [10.1.0.53]         | [10.1.0.53/32]¶    interfaces: []¶    nodes:¶    policy: Available
          keyFile: key        | `keyFile: |¶  key`
          - name: b           | `  name: b`
          - name: b           | - {name: a, address: 10.1.0.1}¶  - name: b
          - name: b           | - {name: a, address: 10.1.0.1/24, port: 7946}¶  - name: b
          """)
  void replacedTextMeansTheSame(String plain, String written) {
    assertThat(good(PLAIN.replace(plain, spelled(written)))).isEqualTo(good(PLAIN));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kubernetes.namespace: n                               | {namespace: n}
          kubernetes: {namespace: n}¶peers: []¶services:        | {namespace: n}
          kubernetes: {namespace: n}¶oneNodeCluster: false      | {namespace: n}
          kubernetes: {namespace: n, pools: [], cacheFile: ""}  | {namespace: n}
          kubernetes: {namespace: n, excludeInterfaces: "a{1,2}$"} | {namespace: n, excludeInterfaces: ["a{1,2}$"]}
          kubernetes: {namespace: n, pools: {name: p, addresses: 10.0.0.1 - 10.0.0.9}} | {namespace: n, pools: [{name: p, addresses: [10.0.0.1 - 10.0.0.9]}]}
          """)
  void theKubernetesSectionHasTheSameForms(String written, String plain) {
    String start = "bind: 10.1.0.1\nkeyFile: key\n";
    assertThat(good(start + spelled(written))).isEqualTo(good(start + "kubernetes: " + plain));
  }

  @ParameterizedTest
  @CsvSource({
    "0.2s, 200",
    ".5s, 500",
    "200 ms, 200",
    "200MS, 200",
    "200000us, 200",
    "1.5 sec, 1500",
    "1m30s, 90000",
    "1min 30s, 90000",
    "24h0m0s, 86400000",
    "30d, 2592000000",
    "2w, 1209600000",
    "PT0.2S, 200",
    "P1DT1M, 86460000",
    "1.001s, 1001"
  })
  void durationsHaveTheirValue(String text, long millis) {
    assertThat(Durations.parse(text)).isEqualTo(Duration.ofMillis(millis));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "200", "s", "1M", "P1M", "PT", "1s1s", "1s1m", "1m30", "-1s", "0,2s"})
  void ambiguousTextIsNoDuration(String text) {
    assertThat(Durations.parse(text)).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "  ", "\t"})
  void jsonIsYaml(String indent) {
    String json =
        """
        {
        >"node":"a", "bind": "10.1.0.1",
        >"keyFile": "key", "drain": false, "witness": null,
        >"peers": [{"name": "b", "address": "10.1.0.2", "port": 7946}],
        >"services": [
        >>{"name": "\\u0064ns", "ips": ["10.1.0.53\\/24"]}
        >]
        }
        """;
    assertThat(good(json.replace(">", indent))).isEqualTo(good(PLAIN));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void eachEncodingIsReadWithAByteOrderMark(String encoding) {
    String text = "\ufeff" + PLAIN.replace("\n", "\r\n");
    assertThat(ConfigFile.read(text.getBytes(Charset.forName(encoding)), HOST).config())
        .isEqualTo(good(PLAIN));
  }

  @Test
  void aCommentMayBeInAnotherEncoding() {
    assertThat(ConfigFile.read(("# Büro\n" + PLAIN).getBytes(ISO_8859_1), HOST).config())
        .isEqualTo(good(PLAIN));
  }

  @Test
  void aNoBreakSpaceAtTheEndOfAValueIsIgnored() {
    assertThat(good(PLAIN.replace(": a\n", ": \u00a0a\u00a0\n"))).isEqualTo(good(PLAIN));
  }

  @Test
  void aServiceNameIsForPeople() {
    SpeakerSettings config = good(PLAIN.replace("dns", "Ann’s “shop” 👩\u200d🍳"));
    assertThat(config.services().getFirst().name()).isEqualTo("Ann’s “shop” 👩\u200d🍳");
  }

  @Test
  void oneFileServesAllHosts() {
    String shared =
        """
        keyFile: key
        peers: [{name: a, address: 10.1.0.1}, {name: b, address: 10.1.0.2}]
        services: [{name: dns, ips: [10.1.0.53]}]
        """;
    assertThat(ConfigFile.read(shared, Surroundings.named("a")).config()).isEqualTo(good(PLAIN));
    SpeakerSettings other = good("node: b\n" + shared);
    assertThat(other.bind().getHostAddress()).isEqualTo("10.1.0.2");
    assertThat(other.peers()).extracting(SpeakerSettings.Peer::name).containsExactly("a");
  }

  @Test
  void aOneNodeClusterMayListItself() {
    String start = "node: a\nkeyFile: key\noneNodeCluster: true\n";
    assertThat(good(start + "peers: [{name: a, address: 10.1.0.1}]\nservices:\n"))
        .isEqualTo(good(start + "bind: 10.1.0.1\npeers:\n"));
  }

  @Test
  void theOwnEntryDoesNotCountAgainstTheLimit() {
    StringBuilder yaml = new StringBuilder("node: p0\nkeyFile: key\npeers:\n");
    for (int i = 0; i <= 1_024; i++) {
      yaml.append("- {name: p" + i + ", address: 10.1." + (i >> 8) + "." + (i & 255) + "}\n");
    }
    assertThat(good(yaml.toString()).peers()).hasSize(1_024);
  }
}
