package dev.starling.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ServicePlan;
import org.junit.jupiter.api.Test;

class BgpTablesTest {
  @Test
  void amongThousandsOfRoutesTheWithheldOneIsShown() {
    String routes =
        "{'announced':true,'delivered':true},".repeat(5_000)
            + "{'ip':'198.19.0.1','why':'the policy is Local'}";
    String table = StatusCheck.check(("{'bgp':{'routes':[" + routes + "]}}").replace('\'', '"'));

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
}
