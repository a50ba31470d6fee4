package dev.starling.chaos.measure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.nodes.LogEvent;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FalseFailoversTest {
  @Test
  void aSuspicionAloneIsNoFailover() {
    FalseFailovers found =
        FalseFailovers.in(
            Map.of("n1", events("suspected", "host-silent"), "n2", events("suspected", "warm")));

    assertThat(found.isNone()).isTrue();
    assertThat(found.text()).isEqualTo("2 suspicions, 0 views, 0 claims");
  }

  @Test
  void aViewOrAClaimIsOne() {
    assertThat(FalseFailovers.in(Map.of("n1", events("view-installed"))).isNone()).isFalse();
    assertThat(FalseFailovers.in(Map.of("n1", events("claimed"))).isNone()).isFalse();
  }

  @Test
  void theVerdictTellsAnEvictionFromAFailover() {
    assertThat(FalseFailovers.in(Map.of("n1", events("view-installed"))).verdict())
        .isEqualTo("A FALSE EVICTION that moved no IP");
    assertThat(FalseFailovers.in(Map.of("n1", events("view-installed", "claimed"))).verdict())
        .isEqualTo("A FALSE FAILOVER");
  }

  @Test
  void aStallDoesNotCrowdOutTheEvidence() {
    assertThat(events("permit-changed", "suspected", "state-changed", "view-installed"))
        .filteredOn(FalseFailovers::counts)
        .extracting(LogEvent::name)
        .containsExactly("suspected", "view-installed");
  }

  private static List<LogEvent> events(String... names) {
    return Stream.of(names)
        .flatMap(name -> LogEvent.parse("{\"nanos\":1,\"event\":\"" + name + "\"}").stream())
        .toList();
  }
}
