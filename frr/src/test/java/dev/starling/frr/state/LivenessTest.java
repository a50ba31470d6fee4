package dev.starling.frr.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.frr.commands.Samples;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.state.FrrState.BfdState;
import dev.starling.frr.state.FrrState.SessionState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LivenessTest {
  private static final String PEER = "10.0.0.1";
  private static final Neighbor NEIGHBOR = Samples.neighbor(PEER, false, false, BfdProfile.DEFAULT);
  private static final String EXPIRED = "control detection time expired";
  private static final Liveness.Verdict WORKS = new Liveness.Verdict(Set.of(PEER), Set.of());
  private static final Liveness.Verdict DOWN = new Liveness.Verdict(Set.of(), Set.of());

  private final Liveness liveness = new Liveness();

  @Test
  void bfdThatWasNeverUpDoesNotCount() {
    assertThat(judge("Active", 0, "up", "")).isEqualTo(DOWN);
    assertThat(judge("Established", 0, "down", EXPIRED)).isEqualTo(WORKS);
  }

  @Test
  void aFailureOfBfdResetsTheSessionOnceAndDoesNotAffectTheNext() {
    assertThat(judge("Established", 0, "up", "")).isEqualTo(WORKS);
    assertThat(judge("Established", 0, "down", EXPIRED))
        .isEqualTo(new Liveness.Verdict(Set.of(), Set.of(NEIGHBOR.address())));
    assertThat(judge("Established", 0, "init", EXPIRED)).isEqualTo(DOWN);
    assertThat(judge("Established", 1, "down", EXPIRED)).isEqualTo(WORKS);
  }

  @ParameterizedTest
  @CsvSource({"shutdown,''", "down,shut down by the peer", "down,neighbor signaled session down"})
  void bfdThatEitherSideTakesDownIsNoFailure(String state, String diagnostic) {
    judge("Established", 0, "up", "");
    assertThat(judge("Established", 0, state, diagnostic)).isEqualTo(WORKS);
    assertThat(judge("Established", 0, "down", "")).isEqualTo(WORKS);
  }

  private Liveness.Verdict judge(String bgp, long drops, String bfd, String diagnostic) {
    return liveness.judge(
        List.of(NEIGHBOR),
        Map.of(PEER, new SessionState(bgp, 0, 0, 0, drops, "", Map.of(), Map.of())),
        Map.of(PEER, new BfdState(bfd, 0, diagnostic, 0, 0, 0, 0, false, false)));
  }
}
