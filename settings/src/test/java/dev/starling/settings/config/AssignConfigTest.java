package dev.starling.settings.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.ipam.syntax.LabelSelector.Requirement;
import dev.starling.settings.config.assign.PoolOptions;
import dev.starling.settings.config.assign.PoolOptions.ServiceAllocation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

public class AssignConfigTest {
  static final String FULL =
      """
      keyFile: key
      kubernetes:
        assign: true
        generateKey: true
        pools:
          - {name: lan, addresses: [192.0.2.100-192.0.2.120]}
          - name: web
            addresses: [198.51.100.0/24]
            autoAssign: false
            avoidBuggyIPs: true
            serviceAllocation:
              priority: 10
              namespaces: [shop]
              namespaceSelectors:
                - matchLabels: {example.com/team: web}
              serviceSelectors:
                - matchExpressions:
                    - {key: tier, operator: In, values: [edge, ""]}
        externalIPs: false
      """;

  private static final Map<String, String> ALL_SET =
      Map.of(
          "STARLING_ASSIGN", "true",
          "STARLING_GENERATE_KEY", "true",
          "STARLING_AUTO_ROTATE", "24h",
          "STARLING_HTTP_ADDRESS", "0.0.0.0");

  @Test
  void poolsHaveTheFieldsOfAnIpAddressPool() {
    var team = new LabelSelector(new TreeMap<>(Map.of("example.com/team", "web")), List.of());
    var tier =
        new LabelSelector(
            new TreeMap<>(), List.of(new Requirement("tier", "In", List.of("edge", ""))));
    var allocation = new ServiceAllocation(10, Set.of("shop"), List.of(team), List.of(tier));

    SpeakerSettings config = good(FULL, Map.of());
    assertThat(config.assigns()).isTrue();
    assertThat(config.generatesKey()).isTrue();
    assertThat(config.pools())
        .extracting(KubernetesSection.Pool::options)
        .containsExactly(
            new PoolOptions(true, false, null), new PoolOptions(false, true, allocation));
  }

  @Test
  void variablesAreDefaults() {
    SpeakerSettings config = good("keyFile: key\nkubernetes: {}", ALL_SET);

    assertThat(config.assigns()).isTrue();
    assertThat(config.generatesKey()).isTrue();
    assertThat(kubernetes(config).autoRotate()).isEqualTo(Duration.ofHours(24));
    assertThat(config.http().address().getAddress().isAnyLocalAddress()).isTrue();
  }

  @Test
  void theFileOverridesTheVariables() {
    String file =
        """
        keyFile: key
        http: {address: 127.0.0.1}
        kubernetes: {assign: false, generateKey: false, autoRotate: ""}
        """;

    assertThat(good(file, ALL_SET)).isEqualTo(good("keyFile: key\nkubernetes: {}", Map.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', true",
    "'', false, false",
    "'failbackDamping: off', '', false",
    "'failbackDamping: true', false, true"
  })
  void failbackDampingIsOnUnlessTheFileOrItsVariableSaysOtherwise(
      String line, String variable, boolean on) {
    String file = "keyFile: key\nkubernetes: {}\n";
    assertThat(good(file + line, Map.of("STARLING_FAILBACK_DAMPING", variable)).failbackDamping())
        .isEqualTo(on);
  }

  @ParameterizedTest
  @CsvSource({"'', 30", "'restartGrace: 1m', 60", "'restartGrace: 0', 0", "'restartGrace: off', 0"})
  void theRestartGraceComesFromTheFileOrItsVariable(String line, int seconds) {
    String file = "keyFile: key\nkubernetes: {}\n";

    assertThat(good(file, Map.of()).restartGrace()).isZero();
    assertThat(good(file + line, Map.of("STARLING_RESTART_GRACE", "30s")).restartGrace())
        .hasSeconds(seconds);
  }

  @Test
  void externalIpsAreOffByDefaultAndNeedTheAllocator() {
    String file = "keyFile: key\nkubernetes: {externalIPs: true}";

    assertThat(kubernetes(good(FULL, Map.of())).externalIps()).isFalse();
    assertThat(kubernetes(good(file, ALL_SET)).externalIps()).isTrue();
    assertThat(faults(file, Map.of()).toString()).contains("needs kubernetes.assign");
  }

  @Test
  void anEmptyVariableIsUnset() {
    assertThat(good("keyFile: key\nkubernetes: {}", Map.of("STARLING_ASSIGN", "")).assigns())
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          STARLING_ASSIGN | ture | kubernetes.assign | "ture" is not a boolean
          STARLING_GENERATE_KEY | 2 | kubernetes.generateKey | "2" is not a boolean
          STARLING_AUTO_ROTATE | 24 | kubernetes.autoRotate | "24" has no unit
          STARLING_AUTO_ROTATE | 1m | kubernetes.autoRotate | 1m is out of range
          STARLING_RESTART_GRACE | 30 | restartGrace | "30" has no unit
          STARLING_RESTART_GRACE | 30ms | restartGrace | "30ms" is shorter than any restart
          STARLING_RESTART_GRACE | 5m | restartGrace | 5m is out of range
          STARLING_RESTART_GRACE | true | restartGrace | "true" is not a duration
          STARLING_HTTP_ADDRESS | 0.0.0.0:7473 | http.address | "0.0.0.0:7473"
          """)
  void aBadVariableIsNamed(String name, String value, String key, String problem) {
    assertThat(faults("keyFile: key\nkubernetes: {}", Map.of(name, value)))
        .singleElement()
        .asString()
        .contains(key + ": comes from the variable " + name + ", where " + problem);
  }

  @Test
  void aSingleAddressIsAPrefix() {
    String file =
        FULL.replace("192.0.2.100-192.0.2.120", "10.0.0.1, '2001:DB8::1', ' 10.0.1.0/24'");

    assertThat(kubernetes(good(file, Map.of())).pools().getFirst().addresses())
        .containsExactly("10.0.0.1/32", "2001:db8::1/128", "10.0.1.0/24");
  }

  @Test
  void anUnreadableRangeIsAFaultOnlyWithAssign() {
    String file = "keyFile: key\nkubernetes: {pools: {name: a, addresses: 10.0.0/8}}";

    assertThat(kubernetes(good(file, Map.of())).pools().getFirst().addresses())
        .containsExactly("10.0.0/8");
    assertThat(faults(file, ALL_SET)).singleElement().asString().contains("is not an address");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          assign: true | asign: true | 3 | did you mean kubernetes.assign?
          -192.0.2.120 | -120 | 6 | did you mean 192.0.2.100-192.0.2.120?
          -192.0.2.120 | \u2013192.0.2.120 | 6 | typographic dash
          -192.0.2.120 | -192.0.2.20 | 6 | ends before it starts
          -192.0.2.120 | -2001:db8::1 | 6 | mixes IPv4 and IPv6
          0/24 | 0/33 | 8 | no valid prefix length
          {name: lan, | {kind: IPAddressPool, metadata: {name: lan}, spec: {}, | 6 | has the form of an IPAddressPool
          autoAssign | auto-assign | 9 | did you mean kubernetes.pools[1].autoAssign?
          autoAssign: false | protocol: layer2 | 9 | did you mean announce?
          autoAssign: false | priority: 1 | 9 | did you mean serviceAllocation.priority?
          avoidBuggyIPs | avoidBuggyIps | 10 | did you mean kubernetes.pools[1].avoidBuggyIPs?
          priority: 10 | priority: -1 | 12 | is out of range
          [shop] | [shop, shop] | 13 | is given twice
          [shop] | [shop-*] | 13 | use namespaceSelectors
          matchLabels: {example.com/team: web} | team: web | 15 | known here: matchLabels, matchExpressions
          {example.com/team: web} | team=web | 15 | give labels such as {team: web}
          team: web | team=web | 15 | a colon and a space
          team: web | team: a b | 15 | is not a label value
          operator: In | operator: NotInn | 18 | did you mean NotIn?
          operator: In | operator: exists | 18 | is not allowed with Exists
          [edge, ""] | [] | 18 | give at least one value for In
          key: tier, | '' | 18 | key: is missing
          """)
  void aMistakeIsOneFaultWithItsLine(String was, String is, int line, String text) {
    assertThat(faults(FULL.replace(was, is), Map.of()))
        .singleElement()
        .asString()
        .startsWith("f:" + line + ":")
        .contains(text);
  }

  @Test
  void aReloadAppliesThePoolsButNotTheSwitches() {
    SpeakerSettings before = good(FULL, Map.of());

    assertThat(
            RestartKeys.between(
                before, good(FULL.replace("priority: 10", "priority: 1"), Map.of()), null))
        .isEmpty();
    assertThat(RestartKeys.between(before, good(FULL.replace("true", "false"), Map.of()), null))
        .containsExactly("kubernetes.assign", "kubernetes.generateKey");
  }

  @Test
  void aChangedClassNeedsARestartOnlyWithAssign() {
    String before = "keyFile: key\nkubernetes: {}";
    String after = "keyFile: key\nkubernetes: {loadBalancerClass: a.b/c}";

    assertThat(RestartKeys.between(good(before, Map.of()), good(after, Map.of()), null)).isEmpty();
    assertThat(RestartKeys.between(good(before, ALL_SET), good(after, ALL_SET), null))
        .containsExactly("kubernetes.loadBalancerClass");
  }

  @Test
  void severalClassesAreASetInPlaceOfTheOne() {
    String file = "keyFile: key\nkubernetes:\n  loadBalancerClasses: ";
    var both = good(file + "[a.b/c, '']", ALL_SET);
    assertThat(Objects.requireNonNull(both.kubernetes()).loadBalancerClasses())
        .containsExactly("", "a.b/c");
    assertThat(RestartKeys.between(good(file + "['', a.b/c]", ALL_SET), both, null)).isEmpty();
    assertThat(RestartKeys.between(good(file + "[]", ALL_SET), both, null))
        .containsExactly("kubernetes.loadBalancerClasses");
    Map.of(
            "[a, a]",
            "is given twice",
            "[a b]",
            "is not a class name",
            "[a, null]",
            "for Services without one",
            "[a]\n  loadBalancerClass: b",
            "move that class into this list")
        .forEach(
            (value, fault) ->
                assertThat(faults(file + value, ALL_SET))
                    .singleElement()
                    .asString()
                    .contains(fault));
  }

  public static List<String> faults(String yaml, Map<String, String> environment) {
    return read(yaml, environment).faults().stream().map(fault -> fault.text("f")).toList();
  }

  private static ConfigFile.Reading read(String yaml, Map<String, String> environment) {
    var host = new Surroundings("n1", "192.0.2.1", "lb");
    return ConfigFile.read(yaml.getBytes(UTF_8), host, null, new Variables(environment));
  }

  public static SpeakerSettings good(String yaml, Map<String, String> environment) {
    ConfigFile.Reading reading = read(yaml, environment);
    assertThat(reading.faults()).isEmpty();
    return requireNonNull(reading.config());
  }

  private static KubernetesSection kubernetes(SpeakerSettings config) {
    return requireNonNull(config.kubernetes());
  }
}
