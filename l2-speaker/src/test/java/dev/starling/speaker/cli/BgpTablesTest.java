package dev.starling.speaker.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.speaker.announce.address.AddressReport;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.announce.bgp.observe.BgpSamples;
import dev.starling.speaker.apps.hooks.ApplicationStatus;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.http.Findings;
import dev.starling.speaker.http.StatusJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BgpTablesTest {
  @Test
  void theStatusShowsPeersSourcesAndRoutes() throws IOException {
    String json = json(BgpSamples.full());
    assertThat(json).doesNotContain(BgpSamples.PASSWORD);
    assertThat(StatusCheck.check(json))
        .contains(
            """
            bgp        AS 65001, router ID 192.0.2.11
            frr        bgpd 8.4.4 runs
            routes     2 of 4 announced; 1 without a session
            withdrawal fast, MED 4000000000
            """,
            """
            BGP PEER  ADDRESS      AS     STATE        FOR        PREFIXES  BFD  LAST ERROR
            tor       192.0.2.1    65000  Established  1 min 1 s  1         up
            six       2001:db8::1  65000  Active                            off  Hold Timer Expired

            BGP PEER  ORIGIN    SET BY               SETTINGS
            tor       Node n1   label peer-ip        address 192.0.2.1
                                annotation peer-as   as 65000
                                settings             localAs 65001, bfd 3 x 300ms
                                Secret bgp-password  password set
                                default              routerId 192.0.2.11, port 179, holdTime 9s, \
            """,
            """
            STATIC BFD  STATE  FOR    SETTINGS   LAST ERROR
            192.0.2.2   up     5.0 s  3 x 300ms

            REJECTED        REASON            DETAIL
            BGPPeer lb/red  unsupportedField  spec.vrf is not supported

            ROUTE          SERVICE  TO      STATE
            198.51.100.1   web      tor     announced
            2001:db8:1::1  web      six     announced, but no session is up
            198.51.100.2   db       tor     withheld: a health check fails on this node
            198.51.100.3   dns      static  announced
            """);
  }

  @Test
  void amongThousandsOfRoutesTheWithheldOneIsShown() throws IOException {
    String table = StatusCheck.check(json(BgpSamples.many(5_000)));
    assertThat(table)
        .contains("5000 of 5001 announced", "and 4975 more", "198.19.0.1", "policy is Local")
        .hasSizeLessThan(6_000);
  }

  @Test
  void anOwnerOnlyIpIsRoutedAndNotAnswered() {
    String json = "{'ips':[{'ip':'198.51.100.1','owned':true,'answering':true,'links':['LINK']}]}";
    assertThat(StatusCheck.check(json.replace("LINK", ServicePlan.ROUTED).replace('\'', '"')))
        .contains("routed     = this node owns the IP")
        .doesNotContain("answering");
  }

  @Test
  void aServiceThatNothingAdvertisesIsListedOnlyWithBgp() {
    String json =
        """
        {"kubernetes": {"kinds": [{"name": "bgpadvertisements"}], "notAnnouncedCount": 3,
          "notAnnounced": [{"what": "app/web", "reason": "noMatchingAdvertisement"}]}}
        """;
    assertThat(StatusCheck.check(json))
        .contains("NOT ANNOUNCED", "app/web", "noMatchingAdvertisement", "and 2 more");
    assertThat(StatusCheck.check(json.replace("bgpadvertisements", "services")))
        .doesNotContain("NOT ANNOUNCED");
  }

  @Test
  void aSpeakerWithoutBgpHasNoSuchField() throws IOException {
    assertThat(json(BgpReport.NONE)).doesNotContain("bgp");
  }

  private static String json(BgpReport bgp) throws IOException {
    var out = new ByteArrayOutputStream();
    StatusJson.write(
        StatusTableTest.report(),
        new Findings(List.of(), Map.of(), AddressReport.NONE, ApplicationStatus.NONE, bgp, null),
        out);
    return out.toString(UTF_8);
  }
}
