package dev.starling.frr.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.frr.commands.Samples;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Routing;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BfdRetentionTest {
  private static final String IP = "10.0.0.1";
  private static final Neighbor PEER = Samples.neighbor(IP, false, false, BfdProfile.DEFAULT);
  private static final Routing WITH = Samples.routing(Map.of(), 0, PEER);
  private static final Routing WITHOUT = Samples.routing(Map.of(), 0, PEER.withBfd(null));

  private final BfdRetention retention = new BfdRetention();

  @ParameterizedTest
  @CsvSource({"Active, up", "Established, down"})
  void removedBfdStaysUntilEitherSessionEnds(String bgp, String bfd) {
    assertThat(apply(WITH, "Established", "up")).isSameAs(WITH);
    Routing kept = apply(WITHOUT, "Established", "up");
    assertThat(kept).isEqualTo(WITH).isSameAs(apply(WITHOUT, "Established", "up"));
    assertThat(apply(WITHOUT, bgp, bfd)).isSameAs(WITHOUT);
    assertThat(apply(WITHOUT, "Established", "up")).isSameAs(WITHOUT);
  }

  @Test
  void aRemovedPeerKeepsNothing() {
    apply(WITH, "Established", "up");
    assertThat(apply(Routing.NONE, "Established", "up")).isSameAs(Routing.NONE);
  }

  private Routing apply(Routing routing, String bgp, String bfd) {
    return retention.apply(
        routing,
        Map.of(IP, new FrrState.SessionState(bgp, 0, 0, 0, 0, "", Map.of(), Map.of())),
        Map.of(IP, new FrrState.BfdState(bfd, 0, "", 0, 0, 0, 0, false, false)));
  }
}
