package dev.starling.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.Configs;
import dev.starling.settings.host.LinkSubnets;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The host n1 has 192.0.2.1/24 on eth0, and 203.0.113.1/24 on eth1. */
class PrimarySummaryTest {
  private static final String NEAR = "{name: n2, address: 192.0.2.2}";
  private static final String ROUTED = "{name: n2, address: 198.51.100.2}";
  private static final String SHARED = ", replicated: false";
  private static final String GATEWAY = "192.0.2.254";
  private static final String PROVIDED =
      ", interfaces: [eth1], announce: [provider], routeCommand: [route]";

  @Test
  void itNamesTheServicesWithAPrimaryAndTheSettingForANotification() {
    PrimarySummary pair = summary(NEAR, "", "", GATEWAY);

    assertThat(pair.lines())
        .containsExactly(
            "services with a primary: db; if an onClaim only notifies, set promotes: false");
    assertThat(pair.warnings()).isEmpty();
  }

  @Test
  void aServiceWithDataAndNoStandbyCheckIsWarnedWithBothRemedies() {
    assertThat(summary(NEAR, "", ", replicated: true, prefer: [n1]", GATEWAY).warnings())
        .singleElement()
        .asString()
        .contains("starling rejoin", "when: standby", "replicated: false");
    String checked = ", replicated: true, checks: [{tcp: 1, when: standby}]";
    assertThat(summary(NEAR, "", checked, GATEWAY).warnings()).isEmpty();
  }

  @Test
  void aServiceWhoseDataNothingLocatesIsWarned() {
    assertThat(summary(NEAR, "", ", replicated: true", GATEWAY).warnings())
        .anySatisfy(it -> assertThat(it).contains("first primary", "prefer"));
  }

  @Test
  void aCommandThatOnlyNotifiesNeedsNoWitness() {
    PrimarySummary pair = summary(NEAR, "", ", promotes: false");

    assertThat(pair.lines()).isEmpty();
    assertThat(pair.warnings()).isEmpty();
  }

  @Test
  void aPairWithoutAnyWitnessIsWarnedWithAllRemedies() {
    assertThat(summary(NEAR, "", "").warnings())
        .singleElement()
        .asString()
        .contains("db: no standby is promoted", "name a witness", "fenceCommand", "third vote");
    assertThat(summary(NEAR, "witness: [192.0.2.9]", "").warnings()).isEmpty();
  }

  @Test
  void aGatewayThatIsThePeerIsNoWitness() {
    assertThat(summary(NEAR, "", "", "192.0.2.2").warnings()).hasSize(1);
  }

  @Test
  void aPeerBehindARouterNeedsASecondCard() {
    assertThat(summary(ROUTED, "", "", GATEWAY).warnings())
        .singleElement()
        .asString()
        .contains("only through a router, over the one card eth0", "fenceCommand", "third vote");
    assertThat(summary(ROUTED, "", ", interfaces: [eth1]", GATEWAY).warnings()).isEmpty();
  }

  @Test
  void aFenceEndsTheWarningsAndTheNote() {
    String fence = "fenceCommand: [/etc/starling/fence]";

    assertThat(summary(NEAR, fence, "").warnings()).isEmpty();
    assertThat(summary(ROUTED, fence, "", GATEWAY).warnings()).isEmpty();
    assertThat(summary(NEAR, fence, PROVIDED, GATEWAY).lines()).hasSize(1);
  }

  @Test
  void aThirdVoteEndsTheWarningAndAFourthBringsItBack() {
    String three = NEAR + ", {name: n3, address: 198.51.100.3}";

    assertThat(summary(three, "", "").warnings()).isEmpty();
    assertThat(summary(three + ", {name: n4, address: 192.0.2.4}", "", "").warnings())
        .singleElement()
        .asString()
        .contains("half of the hosts");
  }

  @Test
  void aProvidersCardNeedsPingButASharedSegmentDoesNot() {
    assertThat(summary(NEAR, "", PROVIDED, GATEWAY).lines())
        .last()
        .asString()
        .contains("note for db", "ping on their public addresses");
    assertThat(summary(NEAR, "", ", interfaces: [eth1]", GATEWAY).lines()).hasSize(1);
  }

  @Test
  void theFileOfAnotherHostIsNotJudgedByThisNetwork() {
    PrimarySummary here = summary(NEAR, "", PROVIDED);
    var elsewhere = new PrimarySummary(here.config(), null, here.subnets(), List.of());

    assertThat(elsewhere.warnings()).isEmpty();
    assertThat(elsewhere.lines()).hasSize(1);
  }

  private static PrimarySummary summary(
      String peers, String top, String service, String... gateways) {
    String file =
        """
        node: n1
        bind: 192.0.2.1
        keyFile: key
        peers: [%s]
        %s
        services: [{name: db, ips: [203.0.113.80], onClaim: [up], onRelease: [down]%s}]
        """
            .formatted(
                peers,
                top,
                service.matches(".*(promotes|replicated).*") ? service : SHARED + service);
    var subnets =
        Map.of(
            "eth0", List.of(new Subnet(ServiceIp.of("192.0.2.1"), 24)),
            "eth1", List.of(new Subnet(ServiceIp.of("203.0.113.1"), 24)));
    return new PrimarySummary(
        Configs.extended(file),
        "eth0",
        new LinkSubnets(new TreeMap<>(subnets)),
        List.of(gateways).stream().map(InetAddress::ofLiteral).toList());
  }
}
