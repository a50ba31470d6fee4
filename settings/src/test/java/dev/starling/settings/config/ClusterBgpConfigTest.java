package dev.starling.settings.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.core.step.bgpplan.ClusterSettings.Discovery;
import dev.starling.core.step.bgpplan.ClusterSettings.LabelTerm;
import dev.starling.frr.model.BfdProfile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterBgpConfigTest {
  static final String FULL =
      """
      keyFile: key
      kubernetes:
        namespace: lb
        pools:
          - {name: flat, addresses: [192.0.2.128/25]}
          - name: routed
            addresses: [198.51.100.0/24]
            announce: [bgp]
            bgp:
              nodeSelector: "role=edge, zone!=c, example.com/bgp, !spot"
              ownerOnly: true
              peers: [tor]
              communities: [no-export]
              localPref: 200
              aggregationLength: 24
              aggregationLengthV6: 64
      bgp:
        localAs: 65001
        peers:
          - {address: 192.0.2.254, as: 65000, nodeSelector: {rack: a}}
          - {address: 192.0.2.254, as: 65002, nodeSelector: [rack=b]}
        autodiscovery:
          name: tor
          passwordSecret: bgp-password
          fromLabels: {address: example.com/peer-ip, routerId: id}
          fromAnnotations: {as: example.com/peer-asn}
          defaults: {as: external, port: 1179, holdTime: 1m, source: bind, bfd: true, multihop: true}
      """;

  private static ConfigFile.Reading read(String yaml) {
    return ConfigFile.read(
        yaml.getBytes(StandardCharsets.UTF_8), new Surroundings("n1", "192.0.2.1", null));
  }

  private static SpeakerSettings config(String yaml) {
    return Objects.requireNonNull(read(yaml).config(), read(yaml).faults().toString());
  }

  @Test
  void poolsSelectorsAndDiscoveryAreRead() {
    SpeakerSettings config = config(FULL);
    ClusterSettings cluster = config.clusterBgp();
    assertThat(config.bgp().peers()).isEmpty();
    assertThat(cluster.peers())
        .extracting(ClusterSettings.SelectedPeer::nodes)
        .containsExactly(
            List.of(new LabelTerm("rack", "a", false)), List.of(new LabelTerm("rack", "b", false)));
    assertThat(cluster.pools()).containsOnlyKeys("routed");
    ClusterSettings.Pool pool = Objects.requireNonNull(cluster.pools().get("routed"));
    assertThat(pool.layer2()).isFalse();
    assertThat(pool.ownerOnly()).isTrue();
    assertThat(pool.nodes())
        .containsExactly(
            new LabelTerm("role", "edge", false),
            new LabelTerm("zone", "c", true),
            new LabelTerm("example.com/bgp", null, false),
            new LabelTerm("spot", null, true));
    assertThat(cluster.discoveries())
        .containsExactly(
            new Discovery(
                "tor",
                Map.of("address", "example.com/peer-ip", "routerId", "id"),
                Map.of("as", "example.com/peer-asn"),
                Map.of(
                    "as",
                    "external",
                    "localAs",
                    "65001",
                    "port",
                    "1179",
                    "holdTime",
                    "60",
                    "source",
                    "192.0.2.1"),
                "bgp-password",
                true,
                false,
                false,
                BfdProfile.DEFAULT));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      [rack=b]             | [rack in (b)]          | is not a selector term
      [rack=b]             | ["!rack=b"]            | is not a selector term
      {rack: a}            | {rack: a b}            | is not a selector term
      example.com/peer-ip  | example.com/peer/ip    | is not a label or annotation key
      address: example.com | port: example.com      | gives a peer no address
      routerId: id         | password: id           | a password does not belong
      bgp-password         | lb/bgp-password        | is not a Secret name
      holdTime: 1m         | holdTime: 2s           | is shorter than BGP allows
      ownerOnly: true      | owner: true            | unknown key
      announce: [bgp]      | interfaces: [eth0]     | announce has only l2
      """)
  void aMistakeIsNamed(String good, String bad, String expected) {
    assertThat(read(FULL.replace(good, bad)).faults().toString()).contains(expected);
  }

  @Test
  void settingsThatCannotWorkAreRefused() {
    assertThat(read(FULL.substring(0, FULL.indexOf("\nbgp:"))).faults().toString())
        .contains("needs BGP, which is off");
    String onHosts = "keyFile: key\noneNodeCluster: true" + FULL.substring(FULL.indexOf("\nbgp:"));
    assertThat(read(onHosts).faults().toString())
        .contains(
            "bgp.autodiscovery", "bgp.peers[0].nodeSelector", "without the section kubernetes");
  }

  @Test
  void onlyAChangeOfWhatIsWatchedNeedsARestart() {
    SpeakerSettings full = config(FULL);
    assertThat(RestartKeys.between(full, config(FULL.replace("peer-ip", "ip")), null)).isEmpty();
    assertThat(RestartKeys.between(full, config(FULL.replace("peer-asn", "asn")), null))
        .containsExactly("bgp.autodiscovery[].fromAnnotations");
    assertThat(RestartKeys.between(config("keyFile: key\nkubernetes: {namespace: lb}"), full, null))
        .containsExactly("bgp");
  }
}
