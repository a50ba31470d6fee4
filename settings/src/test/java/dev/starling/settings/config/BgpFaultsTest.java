package dev.starling.settings.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each mistake gives one fault, which is the same on every node. */
class BgpFaultsTest {
  private static final String HEAD =
      """
      keyFile: key
      peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}]
      """;
  private static final String PEERS =
      "bgp: {localAs: 65001, bfdProfiles: [{name: fast, echo: true}], peers: [%s]}\n";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {AT, as: 1, peerASN: 1} | unknown key "peerASN"; did you mean as?
          {AT, as: 1, remote-as: 1} | unknown key "remote-as"; did you mean as?
          {AT, as: 1, myASN: 1} | did you mean localAs?
          {AT, neighbor: 192.0.2.1, as: 1} | did you mean address?
          {AT, as: 1, hold: 9} | did you mean holdTime?
          {AT, as: 1, update-source: lo} | did you mean source?
          {AT, as: 1, vrf: red} | VRFs are not supported
          {AT} | as: is missing
          {as: 1} | address: is missing
          {AT, as: 1.10} | is in asdot notation; write 65546
          {AT, as: 65000.0} | write 4259840000, or 65000 if
          {AT, as: AS65000} | write 65000
          {AT, as: ebgp} | internal (iBGP) or external (eBGP)
          {AT, as: 4294967296} | is out of range
          {AT, as: 0} | is out of range
          {AT, as: 23456} | stands in for a 4-byte AS
          {address: 192.0.2.0/24, as: 1} | is a network
          {address: "192.0.2.1:179", as: 1} | has a port
          {address: "fe80::1", as: 1} | for an unnumbered peer interface
          {address: eth0, as: 1} | for an unnumbered peer interface
          {address: 192.0.2.12, as: 1} | "n2", which would peer with itself
          {AT, interface: eth0, as: 1} | keep one of them
          {interface: 0eth, as: 1} | is not a name that FRR accepts
          {interface: eth0, as: 1, multihop: true} | does not work with interface
          {AT, as: 1, holdTime: 9} | did you mean 9s?
          {AT, as: 1, holdTime: 2s} | give at least 3s
          {AT, as: 1, holdTime: 3.5s} | give whole seconds
          {AT, as: 1, holdTime: 9s, keepaliveTime: 9s} | is not shorter than holdTime
          {AT, as: 1, multihop: 5} | is not a boolean
          {AT, as: 1, bfd: fats} | did you mean fast?
          {AT, as: 1, bfd: {multiplier: 3}} | an entry of bgp.bfdProfiles
          {AT, as: 1, bfd: fast, multihop: true} | over one hop only
          {AT, as: 1, nodes: [n3]} | is neither a peer nor this node
          {AT, as: 1, source: "2001:db8::1"} | is not in the same address family
          {AT, as: 1, source: 192.0.2.11, nodes: [n2]} | write source: bind
          {AT, as: 1, routerId: "2001:db8::1"} | is not a router ID
          {AT, as: 1}, {AT, as: 2, nodes: [n2]} | the node "n2" has both peers
          {AT, as: 1, name: a}, {AT2, as: 1, name: a} | its own name
          {AT, as: 1, routerId: 1.1.1.1}, {AT2, as: 1, routerId: 1.1.1.2} | one router ID
          {AT, as: 7, localAs: 7}, {AT2, as: internal} | one local AS
          192.0.2.1 | give a section, such as {address:
          """)
  void ofAPeer(String peers, String told) {
    assertFault(PEERS.formatted(peers), told);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bgp: true | bgp: is a single value
          bgp: {enabled: true} | the section turns BGP on
          bgp: {myASN: 1} | did you mean localAs?
          bgp: {neighbors: []} | did you mean peers?
          bgp: {peers: [{AT, as: 1}, {AT2, as: 1}]} | bgp.localAs: is missing
          bgp: {bfdProfiles: [{name: a, receiveInterval: 50}]} | did you mean 50ms?
          bgp: {bfdProfiles: [{name: a, detectMultiplier: 3}]} | did you mean multiplier?
          bgp: {bfdProfiles: [{name: a}, {name: a}]} | is given twice
          bgp: {bfdProfiles: [{name: on}]} | means true or false
          bgp: {staticBfd: [{AT, multihop: true}]} | multihop BFD needs it
          bgp: {staticBfd: [{AT, bfd: false}]} | remove the entry
          bgp: {staticBfd: [{AT}, {AT, nodes: n2}]} | twice for the node "n2"
          bgp: {staticBfd: [{AT}], peers: [{AT, as: 1, localAs: 2, bfd: on}]} | only one BFD session
          bgp: {frr: {external: true}} | external needs it
          bgp: {frr: {programs: frr}} | is a relative path
          services: [{name: a, ips: 10.0.0.1, announce: bgp}] | bgp.peers is empty
          """)
  void ofTheSection(String yaml, String told) {
    assertFault(yaml, told);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          IP, announce: [] | is an empty list
          IP, announce: [layer2] | did you mean l2?
          IP, announce: [bgp, BGP] | is given twice
          IP, protocol: bgp | did you mean announce?
          IP, bgp: true | announce: [bgp] turns BGP on
          IP, bgp: {ownerOnly: true} | because announce has only l2
          IP, announce: static | bgp.staticBfd
          IP, announce: static, bgp: {localPref: 1} | no effect without bgp in announce
          IP, announce: bgp, prefer: [n1] | prefer: needs an owner
          IP, announce: bgp, failback: never | ownerOnly: true
          IP, announce: bgp, together: true | together: needs an owner
          IP, announce: bgp, checks: {tcp: 1, when: owner} | when: owner needs an owner
          IP, announce: bgp, onClaim: [/bin/true] | onClaim: needs an owner
          IP, announce: bgp, onRelease: [/bin/true] | onRelease: needs an owner
          IP, announce: bgp, bgp.ownerOnly: true, interfaces: eth0 | add l2 to announce
          IP, announce: bgp, bgp: {peers: [tro]} | did you mean tor?
          IP, announce: bgp, bgp: {peers: [{AT}]} | under the top-level bgp.peers
          IP, announce: bgp, nodes: [n2] | no node of this service has a peer
          IP, announce: bgp, bgp: {communities: [70000:1]} | is not a community
          IP, announce: bgp, bgp: {communities: [noexport]} | did you mean no-export?
          IP, announce: bgp, bgp: {aggregationLength: 0} | is out of range
          IP, announce: bgp, bgp: {aggregationLength: /24} | is not a whole number
          ips: [10.0.0.1, 2001:db8::1], announce: bgp | carries IPv6 routes
          ips: [2001:db8::1], announce: [l2, bgp] | dualStack: true
          ips: 169.254.1.1, announce: bgp | is link-local
          ips: 192.0.2.1 | is the address of a router
          """)
  void ofAService(String service, String told) {
    String peer = PEERS.formatted("{name: tor, AT, as: 1, nodes: [n1]}");
    assertFault(
        peer + "services: [{name: web, " + service.replace("IP,", "ips: 10.0.0.1,") + "}]", told);
  }

  @Test
  void oneAggregateHasOneLocalPreference() {
    String yaml =
        PEERS.formatted("{AT, as: internal}, {AT2, as: internal}")
            + """
            services:
              - {name: a, ips: 10.0.0.1, announce: bgp, bgp: {aggregationLength: 24, peers: 192.0.2.1}}
              - {name: b, ips: 10.0.0.2, announce: bgp, bgp: {aggregationLength: %s, localPref: 200}}
            """;

    assertFault(yaml.formatted("24"), "10.0.0.0/24 with another localPref than the service \"a\"");
    assertThat(faults(yaml.formatted("25"), "n1")).isEmpty();
    assertThat(faults(yaml.formatted("24, peers: 192.0.2.2"), "n1")).isEmpty();
  }

  @Test
  void aNodeHasAtMost64Peers() {
    String peers =
        IntStream.range(1, 66)
            .mapToObj(i -> "{address: 10.1.0." + i + ", as: 1}")
            .collect(Collectors.joining(", "));

    assertFault(PEERS.formatted(peers), "bgp.peers[64].address: is one router too many");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{AT, as: 1, password: hunter2}",
        "{AT, as: 1, password:hunter2}",
        "{AT, as: 1, password hunter2}",
        "{AT, as: 1, password: a,hunter2}",
        "{AT, as: 1, password: *hunter2}",
        "{AT, as: 1, password: !hunter2 }",
        "{AT, as: 1, md5: hunter2}",
        "192.0.2.1:65000:hunter2:false",
        "{address: '192.0.2.1:65000:hunter2:false', as: 1}",
        "neighbor 192.0.2.1 password hunter2"
      })
  void noFaultShowsAPassword(String peer) {
    assertThat(faults(PEERS.formatted(peer), "n1"))
        .singleElement()
        .asString()
        .doesNotContain("hunter2");
  }

  private static void assertFault(String yaml, String told) {
    List<String> faults = faults(yaml, "n1");
    assertThat(faults).singleElement().asString().matches("f:[3-6]:\\d+: .*; .*").contains(told);
    assertThat(faults(yaml, "n2")).isEqualTo(faults);
  }

  private static List<String> faults(String yaml, String node) {
    String whole =
        HEAD + yaml.replace("AT2", "address: 192.0.2.2").replace("AT", "address: 192.0.2.1");
    return ConfigFile.read(whole, Surroundings.named(node)).faults().stream()
        .map(fault -> fault.text("f"))
        .toList();
  }
}
