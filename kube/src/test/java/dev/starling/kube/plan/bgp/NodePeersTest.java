package dev.starling.kube.plan.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.bgpplan.ClusterSettings.Discovery;
import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Password;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Timers;
import dev.starling.kube.model.bgp.BgpKind;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodePeersTest {
  private static final Map<String, String> KEYS =
      Map.of(
          "address",
          "x/ip",
          "as",
          "x/as",
          "localAs",
          "x/own",
          "port",
          "x/port",
          "source",
          "x/src",
          "holdTime",
          "x/hold",
          "routerId",
          "x/id");
  private static final String PEER = "'x/ip':'192.0.2.254','x/as':'65000'";

  private final BgpCluster cluster = new BgpCluster();

  private void discover(@Nullable String secret) {
    cluster.discover(
        new Discovery(
            null,
            KEYS,
            KEYS,
            Map.of("localAs", "65001"),
            secret,
            false,
            false,
            false,
            BfdProfile.DEFAULT));
  }

  private void node(String labels, String annotations) {
    cluster.node("n1", "'labels':{" + labels + "},'annotations':{" + annotations + "}", "");
  }

  @BeforeEach
  void discoverWithoutPassword() {
    discover(null);
  }

  @Test
  void labelsWinOverAnnotationsAndThoseOverDefaults() {
    node(
        "'x/as':'external','x/hold':'30'",
        PEER + ",'x/port':'1179','x/src':'192.0.2.1','x/id':'10.0.0.1'");
    PeerCandidate peer = cluster.plan().bgp().peering().peers().getFirst();
    assertThat(peer.neighbor())
        .isEqualTo(
            new Neighbor(
                "192.0.2.254",
                new PeerAddress.Ip(ServiceIp.of("192.0.2.254")),
                1179,
                RemoteAs.Dynamic.EXTERNAL,
                65_001,
                ServiceIp.of("192.0.2.1"),
                new Timers(30, 10, 1),
                null,
                false,
                false,
                false,
                BfdProfile.DEFAULT));
    assertThat(peer.routerId()).hasToString("10.0.0.1");
    assertThat(peer.origin()).isEqualTo("Node n1");
    assertThat(peer.sources())
        .containsEntry("as", "label x/as")
        .containsEntry("address", "annotation x/ip")
        .containsEntry("localAs", "settings")
        .containsEntry("bfd", "settings");
  }

  @Test
  void oneLabelGivesSeveralPeersOfBothFamilies() {
    node("'x/as':'65000','x/ip':'192.0.2.254_2001-db8--fe'", "'x/src':'192.0.2.1, 2001:db8::1'");
    assertThat(cluster.neighbors())
        .extracting(it -> it.address().text() + " from " + it.source())
        .containsExactly("192.0.2.254 from 192.0.2.1", "2001:db8::fe from 2001:db8::1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      'x/as':''                     | incompletePeer: missing: as (label x/as or annotation x/as)
      'x/as':'0'                    | invalidPeer: as (annotation x/as):
      'x/own':'4294967296'          | invalidPeer: localAs (annotation x/own):
      'x/ip':'192.0.2.9\\nend'      | invalidPeer: address (annotation x/ip):
      'x/ip':','                    | invalidPeer: address (annotation x/ip):
      'x/port':'65536'              | invalidPeer: port (annotation x/port):
      'x/hold':'1s'                 | invalidPeer: holdTime (annotation x/hold):
      'x/id':'::1'                  | invalidPeer: routerId (annotation x/id):
      'x/src':'2001:db8::1'         | invalidPeer: peer 192.0.2.254: the source
      'x/src':'192.0.2.1,192.0.2.2' | invalidPeer: source (annotation x/src):
      """)
  void aBadPeerIsSkippedAndNamed(String annotation, String expected) {
    node("", PEER + "," + annotation);
    assertThat(cluster.neighbors()).isEmpty();
    assertThat(cluster.rejected()).singleElement().asString().startsWith("Node n1: " + expected);
  }

  @Test
  void aBadEditKeepsThePeerUntilItsKeysAreRemoved() {
    node(PEER, "");
    var before = cluster.neighbors();
    node(PEER + ",'x/own':'AS65001'", "");
    assertThat(cluster.neighbors()).hasSize(1).isEqualTo(before);
    assertThat(cluster.rejected())
        .singleElement()
        .asString()
        .contains("invalidPeer", "stays in force");
    node("", "");
    assertThat(cluster.neighbors()).isEmpty();
    node(PEER + ",'x/own':'AS65001'", "");
    assertThat(cluster.neighbors()).isEmpty();
  }

  @Test
  void aNodeWithoutAnyKeyIsNoFault() {
    assertThat(cluster.plan().bgp().peering().rejected())
        .singleElement()
        .matches(it -> it.reason().equals("noNodePeer") && !it.fault());
  }

  @Test
  void anExplicitPeerWins() {
    node(PEER, "");
    cluster.put(BgpKind.PEER, "tor", BgpCluster.TOR);
    assertThat(cluster.neighbors()).extracting(Neighbor::name).containsExactly("tor");
    assertThat(cluster.rejected()).singleElement().asString().startsWith("Node n1: overridden");
  }

  @Test
  void thePasswordOfTheNodeWinsOverTheSharedOne() {
    discover("md5");
    node(PEER, "");
    assertThat(cluster.neighbors()).isEmpty();
    cluster.secret("Opaque", Map.of("n2", "other"));
    assertThat(cluster.rejected())
        .singleElement()
        .asString()
        .contains("neither the key n1 nor password");
    cluster.secret("Opaque", Map.of("password", "shared", "n2", "other"));
    assertThat(cluster.neighbors().getFirst().password()).isEqualTo(new Password("shared"));
    cluster.secret("Opaque", Map.of("password", "shared", "n1", "own"));
    assertThat(cluster.neighbors().getFirst().password()).isEqualTo(new Password("own"));
  }
}
