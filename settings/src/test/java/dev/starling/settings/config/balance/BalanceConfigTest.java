package dev.starling.settings.config.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.settings.Configs;
import dev.starling.settings.config.AssignConfigTest;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.ConnectionSettings;
import dev.starling.settings.config.FeatureRows;
import dev.starling.settings.config.RestartKeys;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.plan.FilePlan;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BalanceConfigTest {
  static final String FULL =
      "balance: {hash: client, weights: {n1: 3, n2: 0}, ports: [443, udp/53]}";
  static final String KUBERNETES = "keyFile: key\nkubernetes: {balance: true}\n";

  @Test
  void thePlanHasTheSectionForEachIp() {
    var ports =
        List.of(
            new Balance.Port(true, 53), new Balance.Port(false, 443), new Balance.Port(true, 443));
    var group = new Balance.Group("web", ports, true, 1, Map.of("n1", 3, "n2", 0));
    var rule =
        new ConnectionRule(
            "web",
            Balance.DRAIN,
            /* reset= */ false,
            /* hasBackend= */ true,
            new Balance(List.of(group)));

    assertThat(FilePlan.of(Configs.extended(file(FULL)), Peering.NONE).connections().values())
        .containsExactly(rule, rule);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "balance: true",
        "balance: Yes",
        "balance: \"on\"",
        "balance: {}",
        "balance.hash: Flow",
        "balance: {hash: ~, weights: , ports: }"
      })
  void theDefaultIsEqualSharesOfAllPorts(String own) {
    assertThat(FilePlan.of(Configs.extended(file(own)), Peering.NONE).connections().values())
        .map(Balance::of)
        .containsOnly(Balance.even("web"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"balance: false", "balance: off", "balance: null"})
  void offImpliesNothing(String own) {
    assertThat(Configs.extended(file(own))).isEqualTo(Configs.extended(Configs.THREE));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                         | ''                       | 300  | OWNER
          ''                         | connections: off         | 300  | OWNER
          ''                         | connections: {drain: 1h} | 3600 | OWNER
          onClaim: [/bin/true]       | ''                       | 300  | OWNER
          onClaim: [/bin/true]       | connections: {drain: 1h} | 3600 | OWNER
          connections: {drain: 10s}  | connections: {drain: 1h} | 10   | OWNER
          connections: {reset: true} | ''                       | 300  | OWNER
          address: none              | ''                       | 300  | NONE
          address: healthy           | ''                       | 300  | HEALTHY
          """)
  void itImpliesADrainAndAnAddress(String own, String top, int seconds, AddressMode address) {
    SpeakerSettings settings = Configs.extended(file("balance: true; " + own) + top);
    ServiceSettings service = settings.services().getFirst();

    assertThat(service.connections().drain()).isEqualTo(Duration.ofSeconds(seconds));
    assertThat(service.address()).isEqualTo(address);
    assertThat(settings.drainsConnections()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          443                   | tcp/443 udp/443
          "tcp/443, tcp/80"     | tcp/80 tcp/443
          tcp/80 udp/53         | udp/53 tcp/80
          [443/tcp, UDP/53]     | udp/53 tcp/443
          [tcp/53, " udp/53 "]  | tcp/53 udp/53
          [65535.0]             | tcp/65535 udp/65535
          """)
  void portsAreReadAsUsersSpellThem(String ports, String read) {
    var service = Configs.extended(file("balance.ports: " + ports)).services().getFirst();
    assertThat(Objects.requireNonNull(BalanceSettings.of(service)).group().ports())
        .map(Balance.Port::text)
        .containsExactly(read.split(" ", -1));
  }

  @Test
  void aReloadAppliesIt() {
    SpeakerSettings hosts = Configs.extended(Configs.THREE);
    assertThat(RestartKeys.between(hosts, Configs.extended(file(FULL)), null)).isEmpty();
    SpeakerSettings on = AssignConfigTest.good(KUBERNETES, Map.of());
    SpeakerSettings off = AssignConfigTest.good(KUBERNETES.replace("true", "false"), Map.of());
    assertThat(RestartKeys.between(off, on, null)).isEmpty();
  }

  @Test
  void onKubernetesTheFileOverridesTheVariable() {
    var variable = Map.of("STARLING_BALANCE", "true");
    String plain = "keyFile: key\nkubernetes: {}\n";
    SpeakerSettings on = AssignConfigTest.good(plain, variable);

    assertThat(BalanceSettings.coversLocalServices(on.kubernetes())).isTrue();
    assertThat(on.drainsConnections()).isTrue();
    assertThat(on.connections()).isEqualTo(ConnectionSettings.OFF);
    assertThat(AssignConfigTest.good(plain, Map.of()).keepsConnections()).isFalse();
    assertThat(AssignConfigTest.good(KUBERNETES.replace("true", "no"), variable))
        .returns(false, it -> BalanceSettings.coversLocalServices(it.kubernetes()));
  }

  @Test
  void annotationsAreReadLikeTheFile() {
    List<String> refusals = new ArrayList<>();

    assertThat(BalanceSettings.parseFlag(" Yes", refusals::add)).isTrue();
    assertThat(BalanceSettings.parseHashesClient("Client", refusals::add)).isTrue();
    assertThat(BalanceSettings.parseHashesClient("flow", refusals::add)).isFalse();
    assertThat(BalanceSettings.parseHashesClient("rr", refusals::add)).isNull();
    assertThat(refusals).containsExactly("\"rr\" is unknown; give flow or client");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          balance: roundrobin                             | or a section such as {hash: client
          balance: [n1, n2]                               | is a list; give true, false, or a
          balance:                                        | has no value
          balance: {enabled: true}                        | the section turns balance on
          balance: {sticky: true}                         | give hash: client
          balance: {port: 80}                             | mean services[0].balance.ports?
          loadBalance: true                               | did you mean balance?
          balance: true; weights: {n1: 2}                 | balance.weights? Then indent
          balance.hash: source                            | give flow or client
          balance.weights: [3, 1, 1]                      | such as {n1: 3, n2: 1}
          balance.weights: {n1:3}                         | a colon and a space
          balance.weights: {n4: 1}                        | neither a peer nor this node
          balance.weights: {n1: 1, n1: 2}                 | is given twice
          balance.weights: {n1: -1}                       | weights.n1: -1 is out of range
          balance.weights: {n1: 1001}                     | a number from 0 to 1000
          balance.weights: {n1: 0.5}                      | is not a whole number
          balance.weights: {n1: 50%}                      | is not a whole number
          balance.weights: {n1: 0, n2: 0, n3: 0}          | every node the weight 0
          balance.weights: {n1: 0}; nodes: [n1]           | every node the weight 0
          balance.weights: {n2: 2}; nodes: [n1]           | not in the service's nodes
          balance.ports: []                               | leave the key out for all ports
          balance.ports: [0]                              | a port from 1 to 65535
          balance.ports: [65536]                          | a port from 1 to 65535
          balance.ports: [https]                          | is not a TCP or UDP port
          balance.ports: [sctp/80]                        | is not a TCP or UDP port
          balance.ports: [tcp/80/udp]                     | is not a TCP or UDP port
          balance.ports: [8000-8010]                      | is a range
          balance.ports: 8000 - 8010                      | is a range
          balance.ports: [443, tcp/443]                   | a number alone means TCP and UDP
          balance: true; policy: unique                   | or give policy: available
          balance: true; address: link                    | or give address: owner
          balance: true; checks: [{tcp: 80, when: owner}] | when: always
          balance: true; connections: off                 | turns the drain off
          balance: true; connections: {drain: 0s}         | turns the drain off
          balance: true; connections: true                | such as {drain: 5m, reset: true}
          """)
  void aFaultNamesItsCause(String own, String cause) {
    assertThat(faults(file(own))).singleElement().asString().contains(cause);
  }

  @Test
  void aFaultOutsideTheSectionNamesItsCause() {
    String routed =
        file("balance: true; announce: [bgp]").replace("    interfaces: [eth0]\n", "")
            + "bgp: {localAs: 64512, peers: [{address: 192.0.2.254, as: 64513, dualStack: true}]}";
    String many =
        IntStream.rangeClosed(1, 65).mapToObj(Integer::toString).collect(Collectors.joining(","));

    assertThat(faults(routed)).singleElement().asString().contains("the routers divide its flows");
    assertThat(faults(Configs.THREE + "balance: true"))
        .singleElement()
        .asString()
        .contains("give it in each entry of services");
    assertThat(faults(file("balance: true").replace("2001:db8::80", "fe80::80")))
        .singleElement()
        .asString()
        .contains("does not work on lo; move that IP");
    assertThat(faults(file("balance.ports: " + many)))
        .singleElement()
        .asString()
        .contains("at most 64");
  }

  private static List<String> faults(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return ConfigFile.read(bytes, Surroundings.named("n1")).faults().stream()
        .map(fault -> fault.text("f"))
        .toList();
  }

  /** Semicolons separate the lines that the service gets. */
  private static String file(String own) {
    return Configs.THREE + own.replace("; ", "\n").indent(4);
  }

  @Test
  void everySettingIsInTheFullFile() {
    FeatureRows.assertAllUsed(new BalanceSettingsFeature(), FULL + KUBERNETES);
  }
}
