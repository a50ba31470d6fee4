package dev.starling.settings.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostNetwork.Arp;
import dev.starling.core.step.problems.Problem;
import dev.starling.settings.Configs;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressAuditTest {
  private static final String IP = "192.0.2.100";
  private static final String HEAD =
      """
      node: n1
      keyFile: key
      peers: [{name: n1, address: 192.0.2.1}, {name: n2, address: 192.0.2.2}]
      """;

  private final FakeHost host = new FakeHost();
  private final SortedMap<String, List<InetAddress>> gateways = new TreeMap<>();

  @BeforeEach
  void giveTheHostItsAddress() {
    host.configure("192.0.2.1", FakeHost.CARD);
  }

  private List<Problem> audit(String service, boolean asSpeaker) throws IOException {
    List<Problem> found =
        AddressAudit.beforeStart(
            host,
            Configs.extended(HEAD + "services: [{name: web, " + service + "}]"),
            () -> gateways,
            asSpeaker);
    assertThat(host.changes).isEmpty();
    return found;
  }

  private String causes(String more) throws IOException {
    List<Problem> found = audit("ips: [" + IP + "]" + more, true);
    return String.join(" ", found.stream().map(Problem::cause).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.254, 'address: owner'",
    "2001:db8::1, 'address: none'",
    "192.0.2.254, 'nodes: [n2]'"
  })
  void theDefaultGatewayAsAServiceIpIsTheFirstWarning(String ip, String more) throws IOException {
    gateways.put("eth0", List.of(InetAddress.ofLiteral(ip)));
    Problem first = audit("ips: ['" + ip + "'], " + more, true).getFirst();
    assertThat(first.cause()).isEqualTo("address_is_gateway");
    assertThat(first.message()).contains("default gateway", ip);
    assertThat(causes(", " + more)).doesNotContain("address_is_gateway");
  }

  @Test
  void missingIpsShareOneWarning() throws IOException {
    assertThat(audit("ips: [10.0.0.1, 10.0.0.2, 10.0.0.3, 10.0.0.4, 'fd00::1']", true))
        .extracting(Problem::message)
        .singleElement()
        .asString()
        .startsWith("No link of this host has 10.0.0.1, 10.0.0.2, 10.0.0.3 and 2 more,");
  }

  @Test
  void aServiceOfOtherNodesAndAFileOfAnotherHostAreNotAudited() throws IOException {
    assertThat(causes(", nodes: [n2]")).isEmpty();
    host.addresses.clear();
    assertThat(causes("")).isEmpty();
  }

  @Test
  void aRoutedIpMustBeOnTheHostButArpDoesNotMatter() throws IOException {
    String routed = "ips: [" + IP + "], announce: static}]\nbgp.staticBfd: [{address: 192.0.2.254";

    assertThat(audit(routed, true))
        .extracting(Problem::message)
        .singleElement()
        .asString()
        .startsWith("Routers send the traffic for " + IP + " to this host");
    host.configure(IP, FakeHost.CARD);
    assertThat(audit(routed, true)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "bgp, healthy",
    "'[l2, bgp]', healthy",
    "'bgp, bgp: {ownerOnly: true}', owner",
    "l2, owner"
  })
  void theRemedyNamesTheModeThatFitsTheService(String announce, String mode) throws IOException {
    String peers = "}]\nbgp.localAs: 65001\nbgp.peers: [{address: 192.0.2.254, as: 65000";
    assertThat(audit("ips: [" + IP + "], announce: " + announce + peers, true).getFirst().remedy())
        .startsWith("Set address: " + mode);
  }

  @Test
  void aLocalRouteCountsAsAnAddress() throws IOException {
    host.localRoutes.add(InetAddress.ofLiteral(IP));
    assertThat(causes("")).isEqualTo("address_answered");
    host.all = new Arp(1, 2);
    assertThat(causes("")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, 2, ''",
    "3, 2, 2, ''",
    "1, 0, 2, address_answered",
    "1, 1, 1, address_answered",
    "1, 3, 2, address_answered",
    "3, 4, 2, address_answered",
    "2, 1, 2, address_on_card"
  })
  void anUnmanagedAddressNeedsASilentKernel(int device, int ignore, int announce, String cause)
      throws IOException {
    host.configure(IP, device);
    host.cardHas(new Arp(ignore, announce));
    assertThat(causes("")).isEqualTo(cause);
  }

  @Test
  void aManagedAddressNeedsNoPreparation() throws IOException {
    assertThat(causes(", address: owner")).isEmpty();
    host.all = new Arp(5, 2);
    host.configure(IP, HostNetwork.LOOPBACK);
    assertThat(causes(", address: owner")).isEqualTo("address_permanent address_unsafe");
  }

  @Test
  void aMissingCapabilityCountsOnlyIfTheSpeakerWouldLackItToo() throws IOException {
    host.capable = false;
    assertThat(causes(", address: healthy")).isEqualTo("address_denied");
    assertThat(audit("ips: [" + IP + "], address: healthy", false)).isEmpty();
  }
}
