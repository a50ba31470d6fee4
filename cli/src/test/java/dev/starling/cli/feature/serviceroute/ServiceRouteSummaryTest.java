package dev.starling.cli.feature.serviceroute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.settings.ServiceFiles;
import dev.starling.settings.config.SpeakerSettings;
import org.junit.jupiter.api.Test;

class ServiceRouteSummaryTest {
  private static SpeakerSettings leavingBy(String link) {
    return ServiceFiles.config(
        ServiceFiles.web(
            "address: owner, interfaces: [eth0],"
                + " routes: [{to: 10.1.0.0/16, source: 10.0.0.80, interface: "
                + link
                + "}]"));
  }

  @Test
  void eachRouteIsListed() {
    assertThat(ServiceRouteSummary.lines(leavingBy("eth0")))
        .containsExactly("route on the owner of web: 10.1.0.0/16 dev eth0 src 10.0.0.80");
  }

  @Test
  void repliesOnAnotherLinkAreAWarning() {
    assertThat(ServiceRouteSummary.warnings(leavingBy("eth0"))).isEmpty();
    assertThat(ServiceRouteSummary.warnings(leavingBy("eth1")))
        .singleElement()
        .asString()
        .contains("leaves by eth1", "on eth0", "rp_filter");
  }
}
