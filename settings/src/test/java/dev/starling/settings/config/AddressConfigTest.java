package dev.starling.settings.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.announce.l2.LinkPlan;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.election.ServiceIp;
import dev.starling.settings.Configs;
import dev.starling.settings.plan.FilePlan;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressConfigTest {
  private static final String HEAD =
      """
      node: n1
      keyFile: key
      peers: [{name: n1, address: 192.0.2.1}, {name: n2, address: 192.0.2.2}]
      services:
      """;

  @Test
  void thePlanNamesTheManagedServices() {
    String file =
        HEAD
            + """
            - {name: a, ips: [10.0.0.1], address: owner}
            - {name: b, ips: [10.0.0.2], address: Healthy}
            - {name: c, ips: ["fe80::1"], address: none}
            - {name: d, ips: [10.0.0.4]}
            """;
    assertThat(FilePlan.of(Configs.extended(file), Peering.NONE).addresses())
        .isEqualTo(Map.of("a", AddressMode.OWNER, "b", AddressMode.HEALTHY));
  }

  @Test
  void eachIpMayHaveCardsAndAPrefix() {
    var changed =
        FilePlan.of(
            Configs.extended(
                HEAD
                    + """
            - name: gate
              ips: [{ip: 10.0.0.1/24, interfaces: [eth1]}, 10.0.1.1, "fe80::1/64"]
              together: true
              address: link
            """),
            Peering.NONE);
    ServiceIp outer = ServiceIp.of("10.0.0.1");
    ServiceIp inner = ServiceIp.of("10.0.1.1");
    ServiceIp local = ServiceIp.of("fe80::1");
    assertThat(changed.linkPolicy().cardPrefixes())
        .isEqualTo(Map.of(outer, 24, inner, 32, local, 64));
    var links =
        new LinkPlan(changed.plan(), changed.linkPolicy())
            .addressesByLink(new TreeSet<>(List.of("eth0")));
    assertThat(links.values())
        .map(each -> List.copyOf(each.ips()))
        .containsExactly(List.of(inner, local), List.of(outer));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [10.0.0.1], address: link, policy: unique      | cannot keep policy: unique
          [10.0.0.1], address: link, announce: [bgp]     | needs a card
          [10.0.0.1], address: link, announce: [l2, bgp] | ownerOnly: true
          [10.0.0.1/0], address: link                    | prefix length 0
          [{ip: 10.0.0.1, interfaces: a}], announce: bgp | not announced on layer 2
          [{ip: 10.0.0.1, interfaces: a}, 10.0.0.2]      | needs together: true
          [{ip: 10.0.0.1, interface: a}]                 | services[0].ips[0].interfaces?
          [{interfaces: [a]}]                            | services[0].ips[0].ip: is missing
          [{ip: 10.0.0.1/33}]                            | a length of at most 32
          [10.0.0.1, {ip: 10.0.0.1}]                     | is given twice
          """)
  void aMistakeAboutCardsIsNamed(String rest, String fault) {
    assertThat(faults("- {name: a, ips: " + rest + "}")).anyMatch(each -> each.contains(fault));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.0.0.1  | true     | is unknown; give none, owner, healthy or link
          10.0.0.1  | 10.0.0.1 | the service's IPs belong under ips
          10.0.0.1  | [owner]  | none, owner, healthy or link
          "fe80::1" | owner    | is link-local, and does not work on lo
          """)
  void aMistakeIsNamed(String ip, String value, String fault) {
    assertThat(faults("- {name: a, ips: [%s], address: %s}".formatted(ip, value)))
        .singleElement()
        .asString()
        .contains("services[0].address", fault);
  }

  @Test
  void atMostAThousandIpsAreManaged() {
    String thousand =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "10.1." + i / 250 + "." + (1 + i % 250))
            .collect(Collectors.joining(", ", "- {name: a, address: owner, ips: [", "]}\n"));
    assertThat(faults(thousand + "- {name: b, ips: [10.0.0.1]}")).isEmpty();
    assertThat(faults(thousand + "- {name: b, ips: [10.0.0.1], address: healthy}"))
        .singleElement()
        .asString()
        .contains("at most 1000 IPs");
  }

  private static List<String> faults(String services) {
    return ConfigFile.read((HEAD + services).getBytes(UTF_8), Surroundings.named("n1"))
        .faults()
        .stream()
        .map(fault -> fault.text("file"))
        .toList();
  }
}
