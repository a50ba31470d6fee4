package dev.starling.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.Configs;
import dev.starling.settings.config.SpeakerSettings;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HostWarningsTest {
  private static final HostWarnings HOST =
      new HostWarnings(
          List.of("enp3s0", "lo"),
          List.of(InetAddress.ofLiteral("10.0.0.11"), InetAddress.ofLiteral("127.0.0.1")),
          new TreeMap<>(Map.of("enp3s0", List.of(new Subnet(ServiceIp.of("10.0.0.0"), 24)))));

  @Test
  void anIpOrWitnessOnTheWrongNetworkIsNamed() {
    var host =
        new HostWarnings(
            List.of("eth0", "eth1"),
            HOST.addresses(),
            new TreeMap<>(
                Map.of(
                    "eth0",
                    List.of(new Subnet(ServiceIp.of("10.0.0.0"), 28)),
                    "eth1",
                    List.of(new Subnet(ServiceIp.of("10.0.0.64"), 26)))));

    assertThat(host.about(config("10.0.0.11", "interfaces: eth1", "witness: 10.0.0.1"))).isEmpty();
    assertThat(host.about(config("10.0.0.11", "policy: available", "witness: 10.0.3.1")))
        .allMatch(it -> it.kind() == HostWarning.Kind.MISPLACED)
        .map(HostWarning::text)
        .containsExactly(
            "services: 10.0.0.80 (web) is in a subnet of eth1, which the service does not use; add 'interfaces: [eth1]'",
            "witness: 10.0.3.1 is in no subnet of this host, so it may never answer");
    assertThat(warnings("10.0.0.11", "interfaces: [lo, enp3s0]"))
        .containsExactly(
            "interfaces: lo cannot answer ARP; name the interface that faces the clients");
  }

  @Test
  void ipsOutsideAllSubnetsShareOneLine() {
    String routed = "}, {name: far, ips: [10.0.1.1, 10.0.1.2, 10.0.1.3, 10.0.1.4, 10.0.0.9]";
    assertThat(warnings("10.0.0.11", "policy: available" + routed))
        .singleElement()
        .asString()
        .contains("contains 10.0.1.1 (far), 10.0.1.2 (far), 10.0.1.3 (far) and 1 more;", "router");
    assertThat(warnings("10.0.0.11", "policy: available" + routed + ", nodes: n2")).isEmpty();
  }

  @Test
  void anAssignedRangeOutsideAllSubnetsIsNamed() {
    String far = "addresses: 192.0.2.100-192.0.2.120";
    assertThat(poolWarnings("10.0.0.11", true, far))
        .singleElement()
        .asString()
        .contains("192.0.2.100-192.0.2.120 of pool", "(10.0.0.0/24)", "unless a router");
    assertThat(poolWarnings("10.0.0.11", true, "addresses: 10.0.0.200-10.0.1.9")).hasSize(1);
    assertThat(poolWarnings("10.0.0.11", true, "addresses: 10.0.0.200-10.0.0.209")).isEmpty();
    assertThat(poolWarnings("10.0.0.11", true, far + ", autoAssign: false")).isEmpty();
    assertThat(poolWarnings("10.0.0.11", true, far + ", announce: [bgp]")).isEmpty();
    assertThat(poolWarnings("10.0.0.11", false, far)).isEmpty();
    assertThat(poolWarnings("10.0.9.9", true, far)).isEmpty();
  }

  private static List<String> poolWarnings(String bind, boolean assign, String pool) {
    String file =
        """
        bind: %s
        keyFile: key
        bgp: {localAs: 64512, peers: [{address: 10.0.0.1, as: 64513}]}
        kubernetes: {namespace: lb, podSelector: app=a, assign: %s, pools: {name: lan, %s}}
        """
            .formatted(bind, assign, pool);
    return HOST.about(Configs.extended(file)).stream()
        .map(HostWarning::text)
        .filter(line -> line.startsWith("kubernetes.pools"))
        .toList();
  }

  @Test
  void aFileThatFitsHasNone() {
    assertThat(warnings("10.0.0.11", "interfaces: enp3s0")).isEmpty();
    assertThat(warnings("127.0.0.5", "interfaces: enp3s0")).isEmpty();
  }

  @Test
  void aSlipGetsTheNearestName() {
    assertThat(warnings("10.0.0.12", "interfaces: [enp3so]"))
        .containsExactly(
            "bind: this host has no address 10.0.0.12; did you mean 10.0.0.11?",
            "interfaces: this host has no interface enp3so; did you mean enp3s0?");
  }

  @Test
  void theInterfaceOfARouteIsCheckedOnAStandbyToo() {
    assertThat(
            warnings("10.0.0.11", "address: owner, routes: [{to: 10.9.0.0/24, interface: enp3so}]"))
        .containsExactly("routes: this host has no interface enp3so; did you mean enp3s0?");
  }

  @Test
  void anotherNameGetsWhatTheHostHas() {
    assertThat(warnings("192.0.2.7", "interfaces: [eth0]"))
        .containsExactly(
            "bind: this host has no address 192.0.2.7; it has 10.0.0.11",
            "interfaces: this host has no interface eth0; it has enp3s0, lo");
  }

  @Test
  void aServiceOfOtherNodesIsSkipped() {
    assertThat(warnings("10.0.0.11", "interfaces: [eth0], nodes: [n2]")).isEmpty();
  }

  @Test
  void thisHostHasLoopback() {
    assertThat(HostWarnings.ofThisHost(config("127.0.0.1", "interfaces: lo", "")))
        .map(HostWarning::text)
        .contains("interfaces: lo cannot answer ARP; name the interface that faces the clients")
        .noneMatch(line -> line.contains("this host has no"));
  }

  private static List<String> warnings(String bind, String service) {
    return HOST.about(config(bind, service, "")).stream().map(HostWarning::text).toList();
  }

  private static SpeakerSettings config(String bind, String service, String more) {
    String yaml =
        """
        bind: %s
        keyFile: key
        peers: [{name: n2, address: 10.0.0.2}]
        services: [{name: web, ips: [10.0.0.80], %s}]
        """
            .formatted(bind, service);
    return Configs.extended("node: n1\n" + yaml + more);
  }
}
