package dev.starling.kube.plan.bgp;

import static dev.starling.kube.model.bgp.BgpKind.BFD_PROFILE;
import static dev.starling.kube.model.bgp.BgpKind.PEER;
import static dev.starling.kube.plan.bgp.BgpCluster.TOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.bgpplan.Peering;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Password;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Timers;
import dev.starling.kube.model.ObjectName;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObjectPeersTest {
  private static final String BASIC_AUTH = "kubernetes.io/basic-auth";
  private static final String WITH_SECRET = TOR + ",'passwordSecret':{'name':'md5'}";

  private final BgpCluster cluster = new BgpCluster();

  @Test
  void everyFieldReachesTheSession() {
    cluster.put(
        BFD_PROFILE,
        "fast",
        "'receiveInterval':50,'transmitInterval':60,'detectMultiplier':4,'echoMode':true,'echoInterval':70,'passiveMode':true,'minimumTtl':250");
    cluster.put(
        PEER,
        "tor",
        """
        'myASN':4200000001,'localASN':65010,'dynamicASN':'external','peerAddress':'192.0.2.254',
        'sourceAddress':'192.0.2.1','peerPort':1179,'holdTime':'1m30s','keepaliveTime':'10s',
        'connectTime':'5s','routerID':'10.0.0.1','password':'s3cret','bfdProfile':'fast',
        'enableGracefulRestart':true,'ebgpMultiHop':true,'dualStackAddressFamily':true,
        'disableMP':false,'vrf':''
        """);
    Peering peering = cluster.plan().bgp().peering();
    assertThat(peering.rejected()).isEmpty();
    assertThat(peering.router().as()).isEqualTo(4_200_000_001L);
    assertThat(peering.router().id()).hasToString("10.0.0.1");
    assertThat(peering.router().neighbors())
        .containsExactly(
            new Neighbor(
                "tor",
                new PeerAddress.Ip(ServiceIp.of("192.0.2.254")),
                1179,
                RemoteAs.Dynamic.EXTERNAL,
                65_010,
                ServiceIp.of("192.0.2.1"),
                new Timers(90, 10, 5),
                new Password("s3cret"),
                true,
                true,
                true,
                new BfdProfile(50, 60, 4, true, 70, true, 250)));
    assertThat(peering.peers().getFirst().sources())
        .hasSize(14)
        .containsEntry("holdTime", "BGPPeer lb/tor");
    assertThat(peering + " " + cluster.objects).doesNotContain("s3cret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      'peerPort':179                            | 180 | 60
      'holdTime':'9s'                           | 9   | 3
      'holdTime':'3.9s'                         | 3   | 1
      'keepaliveTime':'2000ms'                  | 6   | 2
      'holdTime':'1m30s','keepaliveTime':'0s'   | 90  | 30
      'holdTime':'0s'                           | 0   | 0
      """)
  void oneTimerImpliesTheOther(String fields, int hold, int keepalive) {
    cluster.put(PEER, "tor", TOR + "," + fields);
    assertThat(cluster.neighbors().getFirst().timers()).isEqualTo(new Timers(hold, keepalive, 1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      'vrf':'red'                                   | unsupportedField: spec.vrf is not supported
      'toReceive':{}                                | unsupportedField: spec.toReceive is not
      'nodeSelectors':[{'matchFields':[]}]          | spec.nodeSelectors[0].matchFields is not
      'nodeSelectors':[{'matchLabels':{'a b':'c'}}] | spec.nodeSelectors[0]: a key is not a valid
      'myASN':0                                     | missingField: spec.myASN is missing
      'myASN':'65001'                               | spec.myASN: must be a number
      'peerASN':4294967296                          | spec.peerASN: must be a number
      'peerASN':0                                   | spec.peerASN or dynamicASN is missing
      'dynamicASN':'external'                       | spec.peerASN: excludes dynamicASN
      'peerASN':0,'dynamicASN':'any'                | spec.dynamicASN: must be internal or
      'interface':'eth0'                            | spec.peerAddress: excludes interface
      'peerAddress':'','interface':'a b'            | spec.interface: an interface name
      'peerAddress':'224.0.0.5'                     | spec.peerAddress: 224.0.0.5 is not a unicast
      'sourceAddress':'2001:db8::1'                 | spec.sourceAddress: the source
      'routerID':'::1'                              | spec.routerID: the router ID
      'holdTime':'2s'                               | spec.holdTime: the hold time
      'holdTime':'500ms'                            | spec.holdTime: 500ms is shorter than 1s
      'holdTime':'9'                                | is not a duration
      'holdTime':'9s','keepaliveTime':'10s'         | spec.keepaliveTime: the keepalive time
      'connectTime':'19h'                           | spec.connectTime: 19h is longer
      'peerASN':65001,'ebgpMultiHop':true           | spec.ebgpMultiHop: is for eBGP
      'peerASN':65001,'localASN':7                  | spec.localASN: is for eBGP
      'password':'a\\nrouter bgp'                   | spec.password: the password has a blank
      'password':'a','passwordSecret':{'name':'b'}  | spec.password: excludes passwordSecret
      'passwordSecret':{'name':'../b'}              | spec.passwordSecret.name: is not a valid
      'bfdProfile':'none'                           | missingReference: spec.bfdProfile
      'disableMP':true,'dualStackAddressFamily':true | spec.disableMP: contradicts
      """)
  void aBadPeerIsNamedWithItsFieldAndLeavesTheOthers(String fields, String expected) {
    cluster.put(PEER, "bad", TOR + "," + fields);
    cluster.put(PEER, "good", "'myASN':65001,'dynamicASN':'internal','interface':'eth1'");
    assertThat(cluster.rejected())
        .singleElement()
        .asString()
        .startsWith("BGPPeer lb/bad: ")
        .contains(expected);
    assertThat(cluster.neighbors()).extracting(Neighbor::name).containsExactly("good");
    assertThat(cluster.plan().secrets()).isEmpty();
  }

  @Test
  void theNamespaceOfASecretIsIgnored() {
    cluster.put(PEER, "tor", TOR + ",'passwordSecret':{'name':'md5','namespace':'other'}");
    assertThat(cluster.rejected()).isEmpty();
    assertThat(cluster.plan().secrets()).map(Object::toString).containsExactly("lb/md5");
  }

  @Test
  void aBadEditKeepsTheSessionAndADeletionEndsIt() {
    cluster.put(BFD_PROFILE, "fast", "'receiveInterval':50");
    cluster.put(PEER, "tor", TOR + ",'bfdProfile':'fast'");
    List<Neighbor> before = cluster.neighbors();
    cluster.put(BFD_PROFILE, "fast", "'receiveInterval':5");
    assertThat(cluster.rejected().toString())
        .contains("BFDProfile lb/fast", "spec.receiveInterval", "stays in force");
    assertThat(cluster.neighbors()).isEqualTo(before);
    cluster.delete(BFD_PROFILE, "fast");
    assertThat(cluster.neighbors()).isEqualTo(before);
    cluster.put(PEER, "tor", TOR + ",'vrf':'red'");
    assertThat(cluster.neighbors()).isEqualTo(before);
    cluster.delete(PEER, "tor");
    assertThat(cluster.neighbors()).isEmpty();
  }

  @Test
  void aNodeReadsOnlyItsOwnPeersAndKeepsThemWithoutItsNodeObject() {
    cluster.put(
        PEER,
        "a",
        TOR
            + ",'nodeSelectors':[{'matchLabels':{'rack':'c'}},{'matchExpressions':[{'key':'rack','operator':'In','values':['a']}]}]");
    cluster.put(PEER, "b", WITH_SECRET + ",'nodeSelectors':[{'matchLabels':{'rack':'b'}}]");
    assertThat(cluster.plan().secrets()).isEmpty();
    assertThat(cluster.plan("n3").secrets()).containsExactly(new ObjectName("lb", "md5"));
    cluster.nodes.remove("n1");
    assertThat(cluster.neighbors()).extracting(Neighbor::name).containsExactly("a");
    assertThat(cluster.rejected()).isEmpty();
  }

  @Test
  void aSessionNeverStartsWithoutItsPasswordAndNeverLosesIt() {
    cluster.put(PEER, "tor", WITH_SECRET);
    assertThat(cluster.neighbors()).isEmpty();
    assertThat(cluster.rejected()).isEmpty();
    cluster.errors.put("secrets/lb/md5", "403 forbidden");
    assertThat(cluster.rejected())
        .singleElement()
        .asString()
        .contains("lb/md5 cannot be read: 403", "resourceNames in the Role starling-speaker-bgp");
    cluster.secret("Opaque", Map.of("password", "one"));
    assertThat(cluster.rejected()).singleElement().asString().contains("must have the type");
    cluster.secret(BASIC_AUTH, Map.of("password", "one\n"));
    assertThat(cluster.neighbors().getFirst().password()).isEqualTo(new Password("one"));
    cluster.secret(BASIC_AUTH, Map.of("password", "two words"));
    assertThat(cluster.rejected())
        .singleElement()
        .asString()
        .contains("the last password stays")
        .doesNotContain("two words");
    cluster.objects.put("secrets/lb/md5", List.of());
    assertThat(cluster.neighbors().getFirst().password()).isEqualTo(new Password("one"));
    cluster.secret(BASIC_AUTH, Map.of("password", "two"));
    assertThat(cluster.neighbors().getFirst().password()).isEqualTo(new Password("two"));
  }

  @Test
  void aSessionStaysWhileItsNewSecretIsFetched() {
    cluster.put(PEER, "tor", TOR + ",'password':'one'");
    List<Neighbor> before = cluster.neighbors();
    cluster.put(PEER, "tor", WITH_SECRET);
    assertThat(cluster.neighbors()).isEqualTo(before);
    cluster.secret(BASIC_AUTH, Map.of("password", "one"));
    assertThat(cluster.neighbors()).isEqualTo(before);
  }

  @Test
  void echoModeIsRefusedOverIpv6() {
    cluster.put(BFD_PROFILE, "echo", "'echoMode':true");
    cluster.put(PEER, "tor", TOR + ",'peerAddress':'2001:db8::1','bfdProfile':'echo'");
    assertThat(cluster.rejected()).singleElement().asString().contains("echoMode");
  }

  @Test
  void aKindWithoutRightsIsNamed() {
    cluster.errors.put("communities", "403 forbidden");
    cluster.put(PEER, "tor", TOR);
    assertThat(cluster.rejected()).containsExactly("communities in lb: unreadable: 403 forbidden");
    assertThat(cluster.neighbors()).hasSize(1);
  }
}
