package dev.starling.speaker.announce.bgp.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.write.frrk8s.rules.Delivery;
import dev.starling.kube.write.frrk8s.rules.FrrConfigurationName;
import dev.starling.speaker.announce.bgp.BgpReport;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecipientsTest {
  @Test
  void aWithheldRouteAttractsTrafficWhileFrrK8sHoldsIt() {
    var samples = new BgpSamples();
    samples.session(BgpSamples.TOR, "Established", 1, 0, "");
    samples.route("held", "198.51.100.1", "draining");
    samples.route("withdrawn", "198.51.100.2", "draining");
    BgpReport own = samples.report();
    assertThat(samples.routes).noneMatch(new Recipients(own)::attractsTraffic);

    Set<String> held = Set.of("198.51.100.1/32");
    var delivery =
        new Delivery(
            new FrrConfigurationName("lb", "n1"),
            own.frr(),
            null,
            Set.of(),
            held,
            Set.of(),
            List.of());
    var report = new BgpReport(own.status(), own.routing(), own.frr(), delivery);
    assertThat(samples.routes)
        .map(new Recipients(report)::attractsTraffic)
        .containsExactly(true, false);
  }
}
